namespace TimeMachine.Cli.Commands;

internal sealed class ActivityCommands(Session session)
{
    private readonly Symbols _shared = new(session);

    public static IEnumerable<Command> Create(Session session) => [new ActivityCommands(session).Activity()];

    private Command Activity() => session.Command(
        "activity",
        "Show which routes have failed in the last hour, why, and how late their jobs were sent",
        [_shared.Database],
        ShowActivityAsync);

    private async Task<int> ShowActivityAsync()
    {
        var path = RestPath.Of("activity", session.Get(_shared.Database));
        var activity = await session.SendAsync(new(HttpMethod.Get, path));
        if (session.Output.IsTable)
        {
            await session.Output.WriteListAsync(
                activity.GetProperty("routes"),
                ["id", "succeeded", "failed", "held", "lateness.p99_ms", Output.LastError, "last_error.job.id"]);
        }
        else
        {
            session.Output.WriteObject(activity);
        }

        session.Note(
            activity.GetProperty("complete").GetBoolean() ? null : "A node did not respond: its attempts are missing.");
        return ExitStatus.Done;
    }
}
