namespace TimeMachine.Cli.Commands;

/// <summary>The commands that change one job, or start a bulk operation for the jobs that match a filter.</summary>
internal sealed class JobSelection(Session session, Symbols shared)
{
    /// <summary>A node counts for up to 20 seconds before it responds.</summary>
    private static readonly TimeSpan CountTime = TimeSpan.FromSeconds(20);

    private readonly JobFilters _filters = new(session);
    private readonly LaneOptions _lane = new(session);
    private readonly NodeWarnings _warnings = new(session);
    private readonly Argument<string?> _id = new("id")
    {
        Description = "The job's id. Leave it out to select many jobs with the options",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Field _limit = Field.Number("--limit", "limit", "Changes at most this number of jobs");
    private readonly Option<bool> _all = new("--all") { Description = "Selects jobs without a filter" };
    private readonly Option<bool> _yes = new("--yes", "-y") { Description = "Changes many jobs without asking" };
    private readonly Option<bool> _noWait =
        new("--no-wait") { Description = "Starts to change many jobs, and does not wait for the result" };

    private string OperationsPath => RestPath.Of("operation", session.Get(shared.Database));

    public IEnumerable<Command> Actions() =>
    [
        CommandOf("cancel", "Cancel one job or many, and show whether that was in time", HttpMethod.Delete, ""),
        CommandOf("run", "Send one waiting job or many now", HttpMethod.Post, "/run"),
        CommandOf("redrive", "Send one dead job or many again", HttpMethod.Post, "/redrive"),
        CommandOf(
            "replay",
            "Send one succeeded job or many again, if --keep-succeeded has kept them",
            HttpMethod.Post,
            "/replay"),
        CommandOf(
            "delete",
            "Remove all matching jobs, finished ones too\n\n  tm job delete shop orders --all --dry-run",
            [],
            actOnOne: null,
            static () => []),
    ];

    /// <summary>Creates a command for one job or many.</summary>
    /// <param name="action">Its name, which is also the action of its bulk operation.</param>
    /// <param name="description">Its help text.</param>
    /// <param name="options">Its own options.</param>
    /// <param name="actOnOne">Changes the job with the given path; null if the command is only for many jobs.</param>
    /// <param name="readFields">Returns the JSON of the operation's own fields.</param>
    public Command CommandOf(
        string action,
        string description,
        Option[] options,
        Func<string, Task<int>>? actOnOne,
        Func<Dictionary<string, string>> readFields) => session.Command(
        action,
        description,
        [
            shared.Database, _filters.Collection, _id, _lane.OfExistingJob, .. options, .. _filters.Options, _all,
            _limit, shared.DryRun, _yes, _noWait, shared.IfVersion, shared.IdempotencyKey,
        ],
        () => (session.Get(_id), _filters.HasOption || session.Get(_all)) switch
        {
            ({ }, _) when actOnOne is null =>
                throw new FormatException($"'tm job {action}' takes filters. 'tm job cancel' ends one job."),
            (null, _) when session.Get(_lane.OfExistingJob) is { } key => throw new FormatException(
                "--lane needs the id of one job. To select the jobs of the lane, use "
                + $"{ShellCommand.Of($"--id-prefix {"{" + key + "}"}")}."),
            ({ } id, false) when _limit.JsonIn(session) is null => ActOnOneAsync(id, actOnOne),
            (null, true) when shared.Change.IfVersion is null => ActOnManyAsync(action, readFields()),
            (null, true) => throw new FormatException("--if-version needs the id of one job."),
            (null, false) => throw new FormatException("Give the id of a job, a filter such as --route, or --all."),
            _ => throw new FormatException("Give either the id of a job or filters, not both."),
        });

    private Command CommandOf(string action, string description, HttpMethod method, string pathEnd) => CommandOf(
        action,
        $"{description}\n\n  tm job {action} shop orders order-42\n  tm job {action} shop --route hook --dry-run",
        [],
        path => ChangeAsync(new RestRequest(method, path + pathEnd) { Options = shared.Change }),
        static () => []);

    private async Task<int> ActOnOneAsync(string id, Func<string, Task<int>> act)
    {
        var collection = session.Get(_filters.Collection)!;
        var path = RestPath.Of("job", session.Get(shared.Database), collection, _lane.StoredIdOf(id));
        if (!session.Get(shared.DryRun))
        {
            return await act(path);
        }

        await session.ShowAsync(new RestRequest(HttpMethod.Get, path));
        session.Note("Dry run: this job was not changed.");
        return ExitStatus.Done;
    }

    private async Task<int> ChangeAsync(RestRequest request)
    {
        var response = await session.SendAsync(request);
        _warnings.Show(response);
        session.Note((response.TryGetProperty("outcome", out var outcome) ? outcome.GetString() : null) switch
        {
            "won" => "The job was never sent, and never will be.",
            "stopped" => "The job may already have been sent. There will be no further attempt.",
            _ => null,
        });
        return ExitStatus.Done;
    }

    private async Task<int> ActOnManyAsync(string action, Dictionary<string, string> own)
    {
        // The options are read once, so that the count and the operation use the same value for a time such as -1d.
        var filter = _filters.Read();
        Dictionary<string, string> fields = new(own.Concat(Field.Read(session, [_limit])))
        {
            ["action"] = Values.Quoted(action),
            ["filter"] = Field.ObjectOf(filter),
            ["all"] = session.Get(_all) ? "true" : "false",
        };
        if (action == "replay")
        {
            var unlimited = fields.Where(static field => field.Key != "limit").ToDictionary();
            await ReplayNotes.WriteAsync(session, session.Get(shared.Database), filter, () => CountAsync(unlimited));
        }

        if (session.Get(shared.DryRun))
        {
            var dryRun = await CountAsync(fields);
            _warnings.Show(dryRun);
            session.Note($"Dry run: without --dry-run, this would {action} {JobsOf(dryRun)}.");
            return ExitStatus.Done;
        }

        return session.Get(_yes) || Confirm(action, await CountAsync(fields))
            ? await StartAsync(fields)
            : ExitStatus.Refused;
    }

    private Task<JsonElement> CountAsync(Dictionary<string, string> fields) => session.SendAsync(
        new(HttpMethod.Post, OperationsPath, Field.ObjectOf(fields.Append(new("dry_run", "true"))))
        {
            ExtraTime = CountTime,
        });

    private static string JobsOf(JsonElement dryRun) =>
        !dryRun.TryGetProperty("expected", out var expected) ? "more jobs than could be counted in time"
        : Plural.Of(expected.GetInt64(), "job");

    private bool Confirm(string action, JsonElement dryRun)
    {
        _warnings.Note(dryRun);
        return Input.Confirm(session, $"This will {action} {JobsOf(dryRun)}.", "'tm job search' lists them.");
    }

    /// <summary>The client repeats the start with one idempotency key, so there is only one operation.</summary>
    private async Task<int> StartAsync(Dictionary<string, string> fields)
    {
        var client = await session.PatientClientAsync();
        var request = new RestRequest(HttpMethod.Post, OperationsPath, Field.ObjectOf(fields))
        {
            Options = shared.Change,
            ExtraTime = CountTime,

            // A caller who has chosen the key, or who does not wait, relies on a stored operation.
            MayBeDirect = shared.Change.IdempotencyKey is null && !session.Get(_noWait),
        };
        var operation = await session.SendAsync(request, client);
        if (session.Get(_noWait))
        {
            _warnings.Show(operation);
            return ExitStatus.Done;
        }

        return await OperationCommands.WaitAsync(session, client, operation, _warnings);
    }
}
