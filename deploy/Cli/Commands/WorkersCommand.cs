using System.Text.Json.Nodes;

namespace TimeMachine.Cli.Commands;

internal sealed class WorkersCommand(Session session)
{
    private static readonly string[] Columns =
        ["name", "version", "routes", "running", "connected", "last_contact_at", "busy"];

    private readonly Argument<string> _database = new Symbols(session).Database;

    public Command Create() => session.ListCommand(
        "workers",
        """
        List the workers that run jobs, or have called in the last hour

          tm workers shop
        """,
        [_database],
        ShowAsync,
        idField: "name");

    /// <summary>A table has no room for the counts of each route.</summary>
    private static JsonElement RowOf(JsonElement worker)
    {
        var row = JsonObject.Create(worker)!;
        row["routes"] = string.Join(',', worker.GetProperty("routes").EnumerateArray().Select(IdOf));
        row["busy"] ??= false;
        return Output.ElementOf(row);
    }

    private static string? IdOf(JsonElement route) => route.GetProperty("id").GetString();

    private async Task<int> ShowAsync()
    {
        var path = RestPath.Of("activity", session.Get(_database), "workers");
        var list = await session.SendAsync(new(HttpMethod.Get, path));
        if (session.Output.HasRows)
        {
            var rows = list.GetProperty("workers").EnumerateArray().Select(RowOf);
            await session.Output.WriteListAsync(rows.ToAsyncEnumerable(), Columns);
        }
        else
        {
            session.Output.WriteObject(list);
        }

        session.Note(list.GetProperty("complete").GetBoolean()
            ? null
            : "Workers or jobs may be missing: a node did not respond, a leader is changing, or the list is full.");
        return ExitStatus.Done;
    }
}
