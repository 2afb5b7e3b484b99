using TimeMachine.Cli.Imports;

namespace TimeMachine.Cli.Commands;

internal sealed class JobCommands(Session session)
{
    private const string Times = """
        A duration is written like 30s, 15m or 1h30m. A time needs its zone: 2030-01-31T18:00Z, or
        '2030-01-31 19:00 Europe/Berlin'.
        """;

    private readonly Symbols _shared = new(session);
    private readonly LaneOptions _lane = new(session);
    private readonly NodeWarnings _warnings = new(session);
    private readonly Argument<string> _collection = new("collection") { Description = "A collection, such as orders" };
    private readonly Argument<string> _id = new("id") { Description = "The job's id" };
    private readonly Field[] _when =
    [
        Field.Duration("--in", "delay_ms", "The job is due after this time, counted from now"),
        Field.Time("--at", "trigger_time", "The job is due at this time"),
    ];

    private readonly Field[] _content =
    [
        Field.Text("--route", "route", "id", "The route that the job is sent to").AsRequired(),
        Field.Json("--data", "meta", "The data that the job's handler or webhook gets. Default: {}"),
        Field.Choice("--mode", "mode", "Default: the mode of the route", "at_least_once", "at_most_once"),
        Field.Duration("--expire-after", "expire_after_ms", "The job is not sent if it would be later than this"),
        Field.Tags("A tag by which you can find the job, such as customer=7. Up to 8"),
    ];

    private string CollectionPath => RestPath.Of("job", session.Get(_shared.Database), session.Get(_collection));

    private string JobPath => CollectionPath + RestPath.Of(_lane.StoredIdOf(session.Get(_id)));

    private JobSelection Selection => field ??= new JobSelection(session, _shared);

    public static Command Create(Session session)
    {
        var jobs = new JobCommands(session);
        return Symbols.Group(
            "job",
            "Schedule, find, change and cancel jobs",
            [
                jobs.CreateJob(), jobs.Get(), jobs.List(), .. new JobSearches(session, jobs._shared).Create(),
                jobs.Move(), jobs.Replace(), .. jobs.Selection.Actions(), jobs.GiveUp(),
                new JobImport(session, jobs._shared, jobs._collection).Create(),
            ]);
    }

    private Command CreateJob()
    {
        var id = Field.Text("--id", "id", "id", "The id, with which you can cancel the job. Default: a random one");
        return session.Command(
            "create",
            $$"""
            Schedule a job

              tm job create shop orders --id order-42 --route hook --in 15m --data '{"order":42}'
              tm job create shop invoices --id january --lane customer-7 --route hook --in 0s

            {{Times}}
            """,
            [_shared.Database, _collection, id, .. _when, .. _content, .. _lane.Fields, _shared.IdempotencyKey],
            () =>
            {
                var body = ReadJob();
                if (session.Get(id) is [var given])
                {
                    body["id"] = Values.Quoted(_lane.FullIdOf(given));
                }

                var request = new RestRequest(HttpMethod.Post, CollectionPath, Field.ObjectOf(body));
                return _warnings.ShowAsync(request with { Options = _shared.Change });
            });
    }

    private Command Replace()
    {
        var ifWaiting = new Option<bool>("--if-waiting") { Description = "Refuses a job that is finished or missing" };
        var debounce = new Option<bool>("--debounce")
        {
            Description = "Also replaces a running job. The new one then follows its attempt",
        };
        var waitMax = Field.Duration(
            "--wait-max", "wait_max_ms", "With --debounce: the longest delay after the first request that is unsent");
        return session.Command(
            "replace",
            $"""
            Schedule a job, and replace a waiting or finished one with the same id

              tm job replace shop index document-9 --route hook --in 5s --debounce --wait-max 1m

            {Times}
            """,
            [
                _shared.Database, _collection, _id, .. _when, .. _content, .. _lane.Fields, ifWaiting, debounce,
                waitMax, _shared.IfVersion, _shared.IdempotencyKey,
            ],
            () =>
            {
                var path = CollectionPath + RestPath.Of(_lane.FullIdOf(session.Get(_id))) + RestPath.QueryOf(
                    ("if_waiting", session.Get(ifWaiting) ? "true" : null),
                    ("debounce", session.Get(debounce) ? "true" : null),
                    ("wait_max_ms", waitMax.JsonIn(session)));
                var body = Field.ObjectOf(ReadJob());
                return _warnings.ShowAsync(new(HttpMethod.Put, path, body) { Options = _shared.Change });
            });
    }

    private Command GiveUp() => session.Command(
        "give-up",
        "Make a job dead that waits for another attempt. That frees its slot in a lane, and it can be redriven",
        [_shared.Database, _collection, _id, _lane.OfExistingJob, _shared.IfVersion, _shared.IdempotencyKey],
        () => _warnings.ShowAsync(new(HttpMethod.Post, JobPath + "/give-up") { Options = _shared.Change }));

    private Command Get() => session.Command(
        "get",
        "Show a job with its state, its progress and worker, its last attempt, and why its attempts have failed",
        [_shared.Database, _collection, _id, _lane.OfExistingJob],
        async () =>
        {
            var job = await session.SendAsync(new(HttpMethod.Get, JobPath));
            session.Output.WriteObject(job);
            NoteWaits(job);
            NoteDoubt(job);
            if (job.TryGetProperty("next_attempt_at", out _)
                && Cells.LastErrorOf(job)?.Split(':')[0] is "connect" or "dns" or "proxy" or "target_forbidden")
            {
                session.Note("The recipient cannot be reached. The job waits for it, and loses no attempts.");
            }
            else if (Cells.LastErrorOf(job)?.Split(' ') is ["status", _])
            {
                session.Note("To see the bodies of later failed responses, set --keep-responses on the route.");
            }

            return ExitStatus.Done;
        });

    private void NoteWaits(JsonElement job)
    {
        if (job.TryGetProperty("blocked_by", out var blocker))
        {
            session.Note($"The job waits in its lane behind {blocker}. 'tm job give-up' ends a job that fails.");
        }

        if (job.TryGetProperty("lane_waits_until", out _))
        {
            session.Note("The recipient has asked the job's lane to wait. To end that, pause and resume the route.");
        }

        if (job.TryGetProperty("waits_for_opening", out _))
        {
            session.Note("The job waits for the opening hours of its route, and loses no attempts.");
        }

        if (job.TryGetProperty("successor", out _))
        {
            session.Note("A debounced request replaces the job when the job is finished, or the request is due.");
        }
    }

    private void NoteDoubt(JsonElement job)
    {
        if (job.TryGetProperty("reason", out var reason) && reason.ValueEquals("in_doubt"))
        {
            var (db, collection, id) = (job.GetProperty("db"), job.GetProperty("collection"), job.GetProperty("id"));
            session.Note($"""
                The job is in doubt: it may have succeeded or been cancelled before data was lost. Send it, or end it:
                  {ShellCommand.Of($"tm job redrive {db} {collection} {id}")}
                  {ShellCommand.Of($"tm job cancel {db} {collection} {id}")}
                """);
        }
    }

    private Command List()
    {
        Field[] filters =
        [
            Field.State("Only jobs in this state", JobFilters.AllStates),
            Field.Text("--route", "route", "id", "Only jobs of this route"),
            Field.Time("--from", "from", "Only jobs due at this time or later, such as now, -1d or 2030-01-31T18:00Z"),
            Field.Time("--to", "to", "Only jobs due before this time, such as +1h"),
        ];
        return session.ListCommand(
            "list",
            "List the jobs of a collection, in no particular order. 'tm job search' sorts them, and has more filters",
            [_shared.Database, _collection, .. filters, _shared.Limit],
            () => _shared.ListAsync(
                session.ListAsync(CollectionPath, "jobs", JobFilters.QueryOf(Field.Read(session, filters))),
                ["id", "state", "trigger_time", "route", "attempt_count", Output.LastError]));
    }

    private Command Move()
    {
        var by = Field.Shift("--by", "by_ms", "The time to add, such as 1h. Use -1h to move a job earlier");
        return Selection.CommandOf(
            "move",
            $"""
            Change the trigger time of one job or many

              tm job move shop orders order-42 --in 2h
              tm job move shop --tag customer=7 --by 1d --dry-run

            {Times}
            """,
            [.. _when, by],
            path => by.JsonIn(session) is { } ms
                ? ShiftAsync(path, long.Parse(ms, CultureInfo.InvariantCulture))
                : MoveAsync(path, Field.ObjectOf(ReadTime()), _shared.Change),
            () => Field.Read(session, _when).Count == 0 && by.JsonIn(session) is not null
                ? Field.Read(session, [by])
                : throw new FormatException("To move jobs by a filter, use --by, such as --by 1h."));
    }

    private async Task<int> ShiftAsync(string path, long byMs)
    {
        if (Field.Read(session, _when).Count > 0)
        {
            throw new FormatException("Give only one of --in, --at and --by.");
        }

        var job = await session.SendAsync(new(HttpMethod.Get, path));
        var hasSuccessor = job.TryGetProperty("successor", out var successor);
        var moved = hasSuccessor ? successor : job;

        // With a version, the cluster would also replace a job that may already have arrived.
        var isWaiting = hasSuccessor || job.GetProperty("state").ValueEquals("scheduled");
        var version = _shared.Change.IfVersion ?? (isWaiting ? moved.GetProperty("version").GetInt64() : null);
        return await MoveAsync(
            path,
            $$"""{"trigger_time":{{moved.GetProperty("trigger_time").GetInt64() + byMs}}}""",
            _shared.Change with { IfVersion = version });
    }

    private Task<int> MoveAsync(string path, string body, ChangeOptions options) =>
        _warnings.ShowAsync(new(HttpMethod.Post, path + "/move", body) { Options = options });

    private Dictionary<string, string> ReadTime() => Field.Read(session, _when) is { Count: 1 } time
        ? time
        : throw new FormatException("Give either --in or --at, such as --in 15m or --at 2030-01-31T18:00Z.");

    private Dictionary<string, string> ReadJob()
    {
        var body = ReadTime().Concat(Field.Read(session, [.. _content, .. _lane.Fields])).ToDictionary();
        body.TryAdd("meta", "{}");
        return Field.Nest(body);
    }
}
