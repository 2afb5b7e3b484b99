using System.Text.Json.Nodes;

namespace TimeMachine.Cli.Commands;

/// <summary>Asks each address for its own readiness, and for the health of the cluster as it sees it.</summary>
internal sealed class HealthCommand(Session session)
{
    private readonly Option<string> _probe = new Option<string>("--probe")
    {
        Description = "Ask only about each process. livez: it works. readyz and health: it should get requests",
    }.AcceptOnlyFromAmong("readyz", "livez", "health");

    public static Command Create(Session session)
    {
        var command = new HealthCommand(session);
        return session.Command(
            "health",
            "Ask each address whether it is ready, and whether the cluster is green, yellow or red. "
                + "The exit status is 0 only if all are ready and none reports red",
            [command._probe],
            command.RunAsync);
    }

    private async Task<int> RunAsync()
    {
        await session.Credentials.CheckAsync();
        var probe = session.Get(_probe);
        var rows = await Task.WhenAll(session.Target.Urls.Select(url => AskAsync(url, probe)));
        await session.Output.WriteListAsync(
            rows.Select(Output.ElementOf).ToAsyncEnumerable(),
            probe is null ? ["url", "ok", "cluster", "reason"] : ["url", "ok", "reason"]);
        if (session.Output.IsTable)
        {
            rows.SelectMany(static row => row["problems"]?.AsArray() ?? [])
                .Select(static problem => $"{problem!["status"]}: {problem["message"]}")
                .Distinct().ToList().ForEach(line => session.Output.WriteResult(line, default));
        }

        return Array.TrueForAll(rows, IsGood) ? ExitStatus.Done : ExitStatus.Refused;
    }

    private static bool IsGood(JsonObject row) =>
        (bool)row["ok"]! && (string?)row["cluster"] is not ("red" or "unknown");

    private async Task<JsonObject> AskAsync(string url, string? probe)
    {
        var client = session.Connect([url], TimeSpan.Zero);
        var (ready, failure) = await TryGetAsync(client, "/" + (probe ?? "readyz"));
        var row = new JsonObject
        {
            ["url"] = url,
            ["ok"] = failure is null,
            ["reason"] = failure?.Message ?? ready.GetProperty("reason").GetString(),
        };
        if (probe is not null)
        {
            return row;
        }

        var (health, refusal) = await TryGetAsync(client, "/cluster/health");
        row["cluster"] = refusal is null ? health.GetProperty("status").GetString() : "unknown";
        row["problems"] = refusal is null ? JsonArray.Create(health.GetProperty("problems")) : [];
        return row;
    }

    private async Task<(JsonElement Body, Exception? Failure)> TryGetAsync(TimeMachineClient client, string path)
    {
        try
        {
            return (await session.SendAsync(new(HttpMethod.Get, path), client), null);
        }
        catch (Exception failure) when (failure is TimeMachineException or InvalidDataException)
        {
            return (default, failure);
        }
    }
}
