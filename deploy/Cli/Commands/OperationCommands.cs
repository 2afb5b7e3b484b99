namespace TimeMachine.Cli.Commands;

/// <summary>The commands that show and stop bulk operations. <see cref="JobSelection"/> starts them.</summary>
internal sealed class OperationCommands(Session session)
{
    private const int PauseMsMin = 20;
    private const int PauseMsMax = 500;

    private readonly Symbols _shared = new(session);
    private readonly Argument<string> _id = new("id") { Description = "The operation's id" };

    private string ListPath => RestPath.Of("operation", session.Get(_shared.Database));

    private string Path => ListPath + RestPath.Of(session.Get(_id));

    public static Command Create(Session session) => new OperationCommands(session).Group();

    /// <summary>Shows the progress of an operation until it has ended, and then its result.</summary>
    public static async Task<int> WaitAsync(
        Session session, TimeMachineClient client, JsonElement operation, NodeWarnings warnings)
    {
        warnings.Note(operation);
        if (!operation.TryGetProperty("changed", out _))
        {
            warnings.Show(operation);
            session.Note("The key does not have the scope read, so tm cannot show the progress or the result.");
            return operation.GetProperty("state").GetString() is "running" or "done"
                ? ExitStatus.Done
                : ExitStatus.Refused;
        }

        if (IsRunning(operation))
        {
            operation = await FollowAsync(session, client, operation);
        }

        warnings.Show(operation);
        var problem = ProblemOf(operation);
        session.Note(problem);
        return problem is null ? ExitStatus.Done : ExitStatus.Refused;
    }

    private static async Task<JsonElement> FollowAsync(Session session, TimeMachineClient client, JsonElement operation)
    {
        var (database, id) = (operation.GetProperty("db").GetString()!, operation.GetProperty("id").GetString()!);
        var total = operation.TryGetProperty("expected", out var expected) ? expected.GetInt64() : (long?)null;
        var read = new RestRequest(HttpMethod.Get, RestPath.Of("operation", database, id));
        session.Note("The operation continues if you interrupt tm. To stop it: "
            + ShellCommand.Of($"tm operation stop {database} {id}"));
        await Progress.ShowAsync(session, "jobs", total, async report =>
        {
            var reported = 0L;
            for (var pauseMs = PauseMsMin; IsRunning(operation); pauseMs = Math.Min(2 * pauseMs, PauseMsMax))
            {
                await Task.Delay(TimeSpan.FromMilliseconds(pauseMs), TimeProvider.System, session.Token);
                operation = await session.SendAsync(read, client);
                var handled = operation.GetProperty("changed").GetInt64() + operation.GetProperty("skipped").GetInt64();
                report(handled - reported);
                reported = handled;
            }
        });
        return operation;
    }

    private static bool IsRunning(JsonElement operation) => operation.GetProperty("state").ValueEquals("running");

    private static string? ProblemOf(JsonElement operation) =>
        (operation.GetProperty("state").GetString(), operation.GetProperty("skipped").GetInt64()) switch
        {
            ("done", 0) => null,
            ("done", 1) => $"1 job was skipped. {SkipRuleOf(operation)}",
            ("done", var count) => $"{count:N0} jobs were skipped. {SkipRuleOf(operation)}",
            ("stopped", _) => "The operation was stopped.",
            _ => "The operation did not start on all vnodes, so it does not reach all matching jobs.",
        };

    private static string SkipRuleOf(JsonElement operation) => operation.GetProperty("action").GetString() switch
    {
        "run" => "A job is skipped if it has changed or finished, has no route, or is a scheduled job of a lane.",
        "redrive" => "A job is skipped if it has changed or has no route. One in doubt needs --reason in_doubt.",
        _ => "A job is skipped if it has changed or finished, or has no route.",
    };

    private Command Group() => Symbols.Group(
        "operation",
        "Show and stop bulk operations. Commands such as 'tm job cancel' start one if you give filters",
        session.ListCommand("list", "List the running operations and the newest ones", [_shared.Database], ListAsync),
        session.Command(
            "get",
            "Show the progress or the result of an operation",
            [_shared.Database, _id],
            () => session.ShowAsync(new(HttpMethod.Get, Path))),
        session.Command("wait", "Wait until an operation has ended", [_shared.Database, _id], WaitAsync),
        session.Command(
            "stop",
            "Stop an operation. The jobs that it has changed stay changed",
            [_shared.Database, _id],
            () => session.ShowAsync(new(HttpMethod.Post, Path + "/stop"))));

    private async Task<int> ListAsync()
    {
        var list = await session.SendAsync(new(HttpMethod.Get, ListPath));
        string[] columns = ["id", "created_at", "action", "state", "expected", "changed", "skipped", "started_by"];
        await session.Output.WriteListAsync(list.GetProperty("operations"), columns);
        return ExitStatus.Done;
    }

    private async Task<int> WaitAsync()
    {
        var operation = await session.SendAsync(new(HttpMethod.Get, Path));
        return await WaitAsync(session, await session.PatientClientAsync(), operation, new NodeWarnings(session));
    }
}
