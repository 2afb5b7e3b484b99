namespace TimeMachine.Cli.Commands;

/// <summary>The options that state a route's retries as "ten times over four hours".</summary>
internal sealed class RetryOptions(Session session)
{
    private const string TimeLimit = "retry_for_ms";
    private static readonly string[] PlannedFields = ["attempts_max", "backoff_initial_ms", "backoff_max_ms"];

    private readonly Option<int?> _count = new("--retries")
    {
        Description = "The number of attempts after the first one. With --over, it sets --attempts-max, the backoff "
            + "and --give-up-after",
        HelpName = "number",
        CustomParser = Values.Parser(static text => (int?)Values.NumberOf(text, min: 0, max: 999)),
    };

    private readonly Option<TimeSpan?> _over = new("--over")
    {
        Description = "With --retries: how long they take on average, such as 4h",
        HelpName = "duration",
        CustomParser = Values.Parser(static text => (TimeSpan?)Values.DurationOf(text)),
    };

    public IEnumerable<Option> All => [_count, _over];

    /// <summary>Returns whether a request sets or resets a field of the retries.</summary>
    public static bool AreChangedBy(string? body) =>
        body is not null && Files.JsonText.FieldsOf(body).Any(static field => IsOfRetries(field.Key));

    /// <summary>Adds the fields that the options stand for.</summary>
    /// <exception cref="FormatException">The options are incomplete, or contradict a field of the body.</exception>
    public void AddTo(Dictionary<string, string> body)
    {
        if (ReadPlan() is not { } plan)
        {
            return;
        }

        if (PlannedFields.FirstOrDefault(body.ContainsKey) is { } given)
        {
            throw new FormatException($"Give either --retries or {session.OptionFor(given)}, but not both.");
        }

        var route = RouteSpec.Unchanged.WithRetries(plan);
        body["attempts_max"] = $"{route.AttemptsMax}";
        Add("backoff_initial_ms", route.BackoffInitial);
        Add("backoff_max_ms", route.BackoffMax);
        Add(TimeLimit, route.RetryFor);

        void Add(string name, TimeSpan? value)
        {
            if (value is { } duration)
            {
                body.TryAdd(name, $"{(long)duration.TotalMilliseconds}");
            }
        }
    }

    /// <summary>Prints when a route gives up. It has just been changed, so a failure here is not that of the command.
    /// </summary>
    public async Task ExplainAsync(string path)
    {
        try
        {
            var route = await session.SendAsync(new(HttpMethod.Get, path));
            session.Note(Cells.Find(route, "gives_up.text")?.GetString());
        }
        catch (TimeMachineException failure)
        {
            session.Note($"The route is changed, but cannot be read to show when it gives up. {failure.Message}");
        }
    }

    private static bool IsOfRetries(string field) => field == TimeLimit || PlannedFields.Contains(field);

    private RetryPlan? ReadPlan()
    {
        try
        {
            return (session.Get(_count), session.Get(_over)) switch
            {
                (null, null) => null,
                (0, _) => RetryPlan.None,
                ({ } count, { } over) => new RetryPlan(count, over),
                _ => throw new FormatException("Give --retries and --over together, as in --retries 10 --over 4h."),
            };
        }
        catch (ArgumentException error)
        {
            throw new FormatException($"--over: {error.Message}", error);
        }
    }
}
