using System.Net.Sockets;
using System.Text.Json.Nodes;
using TimeMachine.Chaos.Http;

namespace TimeMachine.Chaos.Routines;

/// <summary>Pulls, works and settles with plain REST requests. It pulls from one node, and extends no lease.</summary>
internal sealed class PlainWorker(NodeProcess node, string route, Action<JsonNode> onArrived)
{
    private const int SettleTriesMax = 100;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>How long the jobs of one pull take.</summary>
    public TimeSpan WorkTime { get; init; }

    /// <summary>The nodes that it tries in turn after a settle has failed.</summary>
    public IReadOnlyList<NodeProcess>? SettleNodes { get; init; }

    public async Task RunAsync(CancellationToken stop)
    {
        var settles = new List<Task>();
        while (!stop.IsCancellationRequested)
        {
            var pulled = await TryAskAsync(node, "pull", """{"max":16,"wait_ms":1000}""");
            if (pulled?["jobs"]!.AsArray().OfType<JsonNode>().ToList() is not { Count: > 0 } jobs)
            {
                await Task.Delay(Pause, CancellationToken.None);
                continue;
            }

            jobs.ForEach(onArrived);
            await Task.Delay(WorkTime, CancellationToken.None);

            // A settle that waits for one vnode must not delay the jobs of the others.
            settles.RemoveAll(static settle => settle.IsCompletedSuccessfully);
            settles.Add(SettleAsync(jobs));
        }

        await Task.WhenAll(settles);
    }

    private async Task SettleAsync(List<JsonNode> jobs)
    {
        var reports = jobs.Select(static job => $$"""{"lease":"{{job["lease"]}}","outcome":"done"}""");
        var body = $$"""{"jobs":[{{string.Join(',', reports)}}]}""";
        NodeProcess[] nodes = [node, .. SettleNodes ?? []];
        for (var tries = 0; tries < SettleTriesMax; tries++)
        {
            var settled = await TryAskAsync(nodes[tries % nodes.Length], "settle", body);
            if (settled?["results"]!.AsArray().All(static one => (string?)one!["status"] != "unavailable") == true)
            {
                return;
            }

            await Task.Delay(Pause);
        }
    }

    private async Task<JsonNode?> TryAskAsync(NodeProcess asked, string operation, string body)
    {
        try
        {
            return await asked.AskAsync("POST", $"/route/{RunJobs.Database}/{route}/{operation}", body);
        }
        catch (Exception error) when (error is HttpRequestException or SocketException)
        {
            return null;
        }
    }
}
