using System.Text.Json.Nodes;

namespace TimeMachine.Cli.Commands;

internal sealed class ApplicationsCommand(Session session)
{
    private static readonly string[] Columns = ["application", "kind", "collection", "id", "fields"];
    private static readonly string[] Kinds = ["route", "schedule"];

    private readonly Argument<string> _database = new Symbols(session).Database;

    public Command Create() => session.Command(
        "applications",
        """
        List the routes and schedules that applications declare, with the fields that each start sets

          tm applications shop
        """,
        [_database],
        ShowAsync);

    private static IEnumerable<JsonElement> RowsOf(JsonElement application) =>
        from kind in Kinds
        from declared in application.GetProperty(kind + "s").EnumerateArray()
        select RowOf(application.GetProperty("id").GetString(), kind, declared);

    private static JsonElement RowOf(string? application, string kind, JsonElement declared)
    {
        var row = JsonObject.Create(declared)!;
        row["application"] = application;
        row["kind"] = kind;
        row["fields"] = string.Join(',', declared.GetProperty("fields").EnumerateArray());
        return Output.ElementOf(row);
    }

    private async Task<int> ShowAsync()
    {
        var applications = session.ListAsync(RestPath.Of("application", session.Get(_database)), "applications");
        await session.Output.WriteListAsync(
            session.Output.HasRows ? applications.SelectMany(RowsOf) : applications, Columns);
        return ExitStatus.Done;
    }
}
