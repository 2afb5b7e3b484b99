namespace TimeMachine.Cli.Commands;

/// <summary>Arguments and options that many commands share.</summary>
internal sealed class Symbols(Session session)
{
    public Argument<string> Database { get; } = new("database") { Description = "The database, such as shop" };

    public Option<long?> IfVersion { get; } = new("--if-version")
    {
        Description = "Only if the current version is this one",
        HelpName = "version",
        CustomParser = Values.Parser(static text => (long?)Values.NumberOf(text)),
    };

    public Option<string> IdempotencyKey { get; } = new("--idempotency-key")
    {
        Description = "If you repeat the command with this text within a minute, the change is made only once",
        HelpName = "text",
    };

    public Option<bool> DryRun { get; } = new("--dry-run") { Description = "Shows what would happen. Changes nothing" };

    public Option<int> Limit { get; } =
        Values.Count("--limit", "The most items to show; 0 for all", 0, 0, int.MaxValue);

    public ChangeOptions Change =>
        new() { IfVersion = session.Get(IfVersion), IdempotencyKey = session.Get(IdempotencyKey) };

    public static Command Group(string name, string description, params IEnumerable<Command> commands)
    {
        var group = new Command(name, description);
        commands.ToList().ForEach(group.Add);
        return group;
    }

    /// <summary>Creates the option that resets fields. Its values are the names of their options, and of nested
    /// objects such as <c>hours</c>.</summary>
    public static Option<string[]> Reset(IEnumerable<Field> fields, params IEnumerable<string> parents) =>
        new Option<string[]>("--reset")
        {
            Description = "Resets a setting to its default. Name it like its option, without the dashes",
            HelpName = "setting",
        }.AcceptOnlyFromAmong([.. fields.Select(static field => field.SettingName).Union(parents)]);

    /// <summary>Prints a list, up to its limit.</summary>
    public async Task<int> ListAsync(IAsyncEnumerable<JsonElement> items, params string[] columns)
    {
        await session.Output.WriteListAsync(
            session.Get(Limit) is > 0 and var limit ? items.Take(limit) : items, columns);
        return ExitStatus.Done;
    }
}
