using System.Net.Sockets;
using TimeMachine.Chaos.Http;

namespace TimeMachine.Chaos.Routines;

/// <summary>Uses each kind of operation on one node, in a new database. No failed request is repeated.</summary>
internal sealed class OperationTour(NodeProcess node, string db, Uri recipient)
{
    private const string Later = """{"route":"work","delay_ms":3600000,"meta":1}""";
    private const int PollMs = 100;

    /// <returns>The first failure; null if there is none.</returns>
    public async Task<string?> RunAsync()
    {
        try
        {
            await ChangeCatalogAsync();
            await ChangeJobsAsync();
            await DeliverAsync();
            await ReadAsync();
            await node.AskAsync("POST", $"/operation/{db}", """{"action":"cancel","filter":{"route":"work"}}""");
            return null;
        }
        catch (Exception error) when (error is HttpRequestException or SocketException or TimeoutException)
        {
            return $"{node.Name}: {error.Message}";
        }
    }

    private async Task ChangeCatalogAsync()
    {
        await node.AskAsync("PUT", $"/database/{db}", """{"jobs_max":1000000}""");
        await node.AskAsync("PUT", $"/route/{db}/work", """{"type":"pull"}""");
        await node.AskAsync("PUT", $"/route/{db}/hook", $$"""{"webhook_url":"{{recipient}}"}""");
        await node.AskAsync("POST", $"/route/{db}/hook/pause");
        await node.AskAsync("POST", $"/route/{db}/hook/resume");
    }

    private async Task ChangeJobsAsync()
    {
        await node.AskAsync("PUT", $"/job/{db}/tour/moved", Later);
        await node.AskAsync("POST", $"/job/{db}/tour/moved/move", """{"delay_ms":7200000}""");
        await node.AskAsync("DELETE", $"/job/{db}/tour/moved");
        await node.AskAsync("POST", $"/job/{db}/tour", Later);
        await node.AskAsync("POST", $"/job/{db}/tour/gather", $$"""[{"create":{{Later[..^1]}},"id":"gathered"} }]""");
        await node.AskAsync("GET", $"/job/{db}/tour/gathered");
        await node.AskAsync("PUT", $"/schedule/{db}/tour/yearly", """{"route":"hook","cron":"0 0 1 1 *","meta":1}""");
        await node.AskAsync("DELETE", $"/schedule/{db}/tour/yearly");
    }

    private async Task DeliverAsync()
    {
        await node.AskAsync("PUT", $"/job/{db}/tour/sent", """{"route":"hook","delay_ms":0,"meta":1}""");
        await node.AskAsync("PUT", $"/job/{db}/tour/pulled", Later);
        await node.AskAsync("POST", $"/job/{db}/tour/pulled/run");
        var pulled = await node.AskAsync("POST", $"/route/{db}/work/pull", """{"wait_ms":20000}""");
        if (pulled["jobs"]!.AsArray() is not [{ } job])
        {
            throw new TimeoutException("a pull did not return the due job");
        }

        var lease = job["lease"]!.ToJsonString();
        await node.AskAsync("POST", $"/route/{db}/work/extend", $$"""{"leases":[{{lease}}],"lease_ms":30000}""");
        var report = $$"""{"jobs":[{"lease":{{lease}},"outcome":"done"}]}""";
        await node.AskAsync("POST", $"/route/{db}/work/settle", report);
        await WaitDeliveredAsync("pulled");
        await WaitDeliveredAsync("sent");
    }

    private async Task WaitDeliveredAsync(string id)
    {
        for (var polls = 0; polls < RunClock.PatienceMs / PollMs; polls++)
        {
            var job = await node.AskAsync("GET", $"/job/{db}/tour/{id}");
            if ((string?)job["state"] == "delivered")
            {
                return;
            }

            await Task.Delay(PollMs);
        }

        throw new TimeoutException($"the job '{id}' was not delivered");
    }

    private async Task ReadAsync()
    {
        string[] paths =
        [
            $"/job/{db}/tour", $"/job/{db}?state=scheduled", $"/count/{db}", $"/schedule/{db}", $"/route/{db}",
            $"/activity/{db}", $"/backup?db={db}", "/key", "/cluster",
        ];
        foreach (var path in paths)
        {
            await node.AskAsync("GET", path);
        }
    }
}
