using TimeMachine.Cli.Imports;

namespace TimeMachine.Cli.Commands;

internal sealed class JobCommands(Session session)
{
    private const string Times = """
        A duration is written like 30s, 15m or 1h30m. A time needs its zone: 2030-01-31T18:00Z, or
        '2030-01-31 19:00 Europe/Berlin'.
        """;

    private readonly Symbols _shared = new(session);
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
        Field.Json("--meta", "meta", "The body of the webhook. Default: {}"),
        Field.Choice("--mode", "mode", "Default: the mode of the route", "at_least_once", "at_most_once"),
        Field.Duration("--expire-after", "expire_after_ms", "The job is not sent if it would be later than this"),
        Field.Tags("A tag by which you can find the job, such as customer=7. Up to 8"),
    ];

    private string CollectionPath => RestPath.Of("job", session.Get(_shared.Database), session.Get(_collection));

    private string JobPath => CollectionPath + RestPath.Of(session.Get(_id));

    private JobSelection Selection => field ??= new JobSelection(session, _shared);

    public static Command Create(Session session)
    {
        var jobs = new JobCommands(session);
        return Symbols.Group(
            "job",
            "Schedule, find, change and cancel jobs",
            [
                jobs.CreateJob(), jobs.Get(), jobs.List(), .. new JobSearches(session, jobs._shared).Create(),
                jobs.Move(), jobs.Replace(), .. jobs.Selection.Actions(),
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

              tm job create shop orders --id order-42 --route hook --in 15m --meta '{"order":42}'

            {{Times}}
            """,
            [_shared.Database, _collection, id, .. _when, .. _content, _shared.IdempotencyKey],
            () => session.ShowAsync(new(HttpMethod.Post, CollectionPath, BodyOf([id, .. _content], hasMeta: true))
            {
                Options = _shared.Change,
            }));
    }

    private Command Replace()
    {
        var ifWaiting = new Option<bool>("--if-waiting") { Description = "Refuses a job that is finished or missing" };
        return session.Command(
            "replace",
            $"Schedule a job, and replace a waiting or finished one with the same id\n\n{Times}",
            [
                _shared.Database, _collection, _id, .. _when, .. _content, ifWaiting, _shared.IfVersion,
                _shared.IdempotencyKey,
            ],
            () =>
            {
                var path = JobPath + (session.Get(ifWaiting) ? "?if_waiting=true" : "");
                var body = BodyOf(_content, hasMeta: true);
                return session.ShowAsync(new(HttpMethod.Put, path, body) { Options = _shared.Change });
            });
    }

    private Command Get() => session.Command(
        "get",
        "Show a job with its state, its progress and worker, and why its attempts have failed",
        [_shared.Database, _collection, _id],
        async () =>
        {
            var job = await session.SendAsync(new(HttpMethod.Get, JobPath));
            session.Output.WriteObject(job);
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

    private Command List()
    {
        Field[] filters =
        [
            Field.Choice("--state", "state", "Only jobs in this state", JobFilters.AllStates),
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
                : MoveAsync(path, BodyOf([], hasMeta: false), _shared.Change),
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

        // With a version, the cluster would also replace a job that may already have arrived.
        var job = await session.SendAsync(new(HttpMethod.Get, path));
        var isWaiting = job.GetProperty("state").ValueEquals("scheduled");
        var version = _shared.Change.IfVersion ?? (isWaiting ? job.GetProperty("version").GetInt64() : null);
        return await MoveAsync(
            path,
            $$"""{"trigger_time":{{job.GetProperty("trigger_time").GetInt64() + byMs}}}""",
            _shared.Change with { IfVersion = version });
    }

    private Task<int> MoveAsync(string path, string body, ChangeOptions options) =>
        session.ShowAsync(new(HttpMethod.Post, path + "/move", body) { Options = options });

    private string BodyOf(Field[] fields, bool hasMeta)
    {
        if (Field.Read(session, _when).Count != 1)
        {
            throw new FormatException("Give either --in or --at, such as --in 15m or --at 2030-01-31T18:00Z.");
        }

        var body = Field.Read(session, [.. _when, .. fields]);
        if (hasMeta)
        {
            body.TryAdd("meta", "{}");
        }

        return Field.ObjectOf(body);
    }
}
