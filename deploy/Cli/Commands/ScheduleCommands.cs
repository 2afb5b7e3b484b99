namespace TimeMachine.Cli.Commands;

internal sealed class ScheduleCommands(Session session)
{
    private const string Timing = """
        Give one of --cron, --every, --interval and --date. A cron expression has the fields minute, hour, day of
        the month, month and day of the week. A sixth field in front of them is the second.
        """;

    private readonly Symbols _shared = new(session);
    private readonly NodeWarnings _warnings = new(session);
    private readonly Argument<string> _collection = new("collection") { Description = "A collection, such as reports" };
    private readonly Argument<string> _id = new("id") { Description = "The schedule's id" };
    private readonly Field[] _timing =
    [
        Field.Text("--cron", "cron", "expression", "Such as '30 9 * * MON-FRI' or @daily"),
        Field.Choice(
            "--dialect", "dialect", "The system that --cron is from", "crontab", "quartz", "spring", "hangfire", "aws"),
        Field.Duration("--every", "every_ms", "A fixed interval, such as 90m"),
        Field.Time("--anchor", "anchor_at", "The interval is counted from here. Default: --start, or now"),
        Field.Number("--interval", "interval", "A calendar interval of this many units. It keeps the local time"),
        Field.Choice("--unit", "unit", "The unit of --interval", "days", "weeks", "months", "years"),
        Field.Text("--anchor-local", "anchor_local", "time", "The first time of --interval, such as 2030-01-31T18:00"),
        Field.List("--date", "dates", "time", "A local time, such as 2030-01-31T18:00. May be repeated"),
        Field.Text("--zone", "time_zone", "zone", "The time zone, such as Europe/Berlin. Default: UTC"),
        Field.Time("--start", "start_at", "No occurrence is before this time"),
        Field.Time("--end", "end_at", "No occurrence is after this time"),
        Field.Number("--count", "count", "The schedule ends after this many jobs"),
        Field.List("--exclude", "exclude_dates", "date", "A day without jobs, such as 2030-12-24. May be repeated"),
    ];

    private readonly Field _route = Route().AsRequired();
    private readonly Field[] _alert = AlertOptions.Create();
    private readonly Field[] _content =
    [
        Field.Json("--data", "meta", "The data that each job's handler or webhook gets. Default: {}"),
        Field.Tags("A tag of each job, such as customer=7. Up to 8"),
        Field.Text("--lane", "lane.key", "key", "Puts the jobs into this lane. Its key must be the schedule's id"),
        Field.Number("--lane-concurrency", "lane.concurrency", "How many jobs of the lane may run at once. Default: 1"),
        Field.Duration("--lane-gap", "lane.gap_ms", "The least time between two attempts in the lane"),
        Field.Choice("--mode", "mode", "Default: the mode of the route", "at_least_once", "at_most_once"),
        Field.Duration("--expire-after", "expire_after_ms", "A job is not sent if it would be later than this"),
        Field.Choice(
            "--missed", "missed", "Times that run after a pause or outage. Default: latest", "latest", "all", "none"),
        Field.Duration("--missed-window", "missed_window_ms", "How far '--missed all' reaches back. Default: 1d"),
        Field.Switch("--pause-with-route", "pause_with_route", "Apply --missed also while the route is paused"),
        Field.Choice(
            "--overlap", "overlap", "While an earlier job is unfinished. Default: allow", "allow", "skip", "wait"),
        Field.Switch("--replace-retries", "replace_retries", "A new job cancels earlier ones that wait for a retry"),
        Field.Duration("--jitter", "jitter_ms", "Delays all jobs by one fixed amount of up to this time"),
        Field.Number("--keep-last", "keep_last", "How many finished jobs are kept. Default: 10"),
    ];

    private Symbol[] Target => [_shared.Database, _collection, _id];

    private string CollectionPath => RestPath.Of("schedule", session.Get(_shared.Database), session.Get(_collection));

    private string SchedulePath => CollectionPath + RestPath.Of(session.Get(_id));

    public static Command Create(Session session)
    {
        var all = new ScheduleCommands(session);
        return Symbols.Group(
            "schedule",
            "Create jobs again and again: by cron expression, at an interval, or on dates",
            all.CreateSchedule(),
            all.Set(),
            all.Update(),
            all.Preview(),
            session.Command("get", "Show a schedule with its next times, newest jobs and skipped times", all.Target,
                () => session.ShowAsync(new(HttpMethod.Get, all.SchedulePath))),
            ScheduleList.Create(session),
            all.Change("pause", "Stop a schedule until it is resumed. Jobs that are already due go on"),
            all.Change("resume", "End a pause. By default, the latest time that was missed runs now"),
            all.Run(),
            all.Backfill(),
            all.Change("delete", "Delete a schedule. Jobs that are already due go on"));
    }

    private static Field Route() => Field.Text("--route", "route", "id", "The route that the jobs are sent to");

    private Command CreateSchedule() => session.Command(
        "create",
        $$"""
        Create a schedule

          tm schedule create shop reports daily --cron '30 9 * * MON-FRI' --zone Europe/Berlin --route hook

        {{Timing}}
        """,
        [.. Target, .. _timing, _route, .. _content, .. _alert, _shared.IdempotencyKey],
        () => _warnings.ShowAsync(new(HttpMethod.Post, CollectionPath, Body()) { Options = _shared.Change }));

    private Command Set() => session.Command(
        "set",
        $"""
        Create a schedule, or replace its whole definition

        Options that you leave out return to their defaults, including --zone and --data. 'update' keeps them.
        {Timing}
        """,
        [.. Target, .. _timing, _route, .. _content, .. _alert, _shared.IfVersion, _shared.IdempotencyKey],
        SetAsync);

    private async Task<int> SetAsync()
    {
        await _warnings.ShowAsync(new(HttpMethod.Put, SchedulePath, Body()) { Options = _shared.Change });

        // With a version, the node warns.
        if (_shared.Change.IfVersion is null)
        {
            var declared = new ScheduleOwners(session, session.Get(_shared.Database));
            _warnings.Note(await declared.FindWarningAsync(session.Get(_collection), session.Get(_id)));
        }

        return ExitStatus.Done;
    }

    private Command Update()
    {
        Field[] optional = [.. _timing, .. _content];
        Field[] fields = [.. optional, .. _alert, Route()];
        var patch = new Patch(session, fields, optional);
        return session.Command(
            "update",
            """
            Change some settings of a schedule, and keep the others

              tm schedule update shop reports daily --cron '0 10 * * MON-FRI' --reset end

            Another kind of timing replaces the old one. --tag, --date and --exclude replace the whole list.
            '--reset alert' removes the alert.
            """,
            [.. Target, .. fields, patch.Reset, _shared.IfVersion, _shared.IdempotencyKey],
            async () => await _warnings.ShowAsync(await patch.RequestAsync(SchedulePath, _shared.Change)
                ?? throw new FormatException("Give a setting to change. See 'tm schedule update --help'.")));
    }

    private Command Preview()
    {
        Field[] fields =
        [
            .. _timing,
            Field.Time("--after", "after", "The times are after this one. Default: now"),
            Field.Number("--limit", "limit", "The number of times. Default: 10"),
        ];
        var database = Field.Text("--db", "db", "database", "Needed if your key is limited to one database");
        return session.Command(
            "preview",
            $"""
            Show the next times of a timing, and create nothing

              tm schedule preview --cron '0 18 LW * *' --zone America/New_York

            {Timing}
            """,
            [.. fields, database],
            async () =>
            {
                CheckTiming();
                var name = session.Get(database)?.FirstOrDefault() ?? "any";
                var path = RestPath.Of("schedule", name, "any", "preview");
                var preview = await session.SendAsync(new(HttpMethod.Post, path, Field.BodyOf(session, fields)));
                await session.Output.WriteListAsync(preview.GetProperty("times"), "local", "utc");
                session.Note(Cells.Find(preview, "description")?.GetString());
                _warnings.Note(preview);
                return ExitStatus.Done;
            });
    }

    private Command Change(string name, string description) => session.Command(
        name,
        description,
        [.. Target, _shared.IfVersion, _shared.IdempotencyKey],
        () => _warnings.ShowAsync(
            (name == "delete" ? new(HttpMethod.Delete, SchedulePath) : Post(name)) with { Options = _shared.Change }));

    private Command Run()
    {
        var ifIdle = new Option<bool>("--if-idle")
        {
            Description = "Fails if a job of the schedule is unfinished, even with '--overlap allow'",
        };
        var force = new Option<bool>("--force") { Description = "Runs beside an unfinished job, despite --overlap" };
        return session.Command(
            "run",
            "Create an extra job now",
            [.. Target, ifIdle, force, _shared.IdempotencyKey],
            () => _warnings.ShowAsync(Post(ChooseAction()) with { Options = _shared.Change }));

        string ChooseAction() => (session.Get(ifIdle), session.Get(force)) switch
        {
            (true, true) => throw new FormatException("Give either --if-idle or --force, but not both."),
            (true, false) => "run?if_idle=true",
            (false, true) => "run?if_idle=false",
            (false, false) => "run",
        };
    }

    private Command Backfill()
    {
        Field[] range =
        [
            Field.Time("--from", "from", "The start of the range, such as -7d").AsRequired(),
            Field.Time("--to", "to", "Its end, such as now").AsRequired(),
        ];
        return session.Command(
            "backfill",
            "Create the jobs of up to 1,000 past times. Times that have had a job are left out",
            [.. Target, .. range],
            () => _warnings.ShowAsync(
                Post("backfill") with { Json = Field.BodyOf(session, range), ExtraTime = TimeSpan.FromMinutes(2) }));
    }

    private RestRequest Post(string action) => new(HttpMethod.Post, $"{SchedulePath}/{action}");

    private string Body()
    {
        CheckTiming();
        var body = Field.Nest(Field.Read(session, [.. _timing, _route, .. _content, .. _alert]));
        body.TryAdd("meta", "{}");
        body.Add("id", Values.Quoted(session.Get(_id)));
        return Field.ObjectOf(body);
    }

    private void CheckTiming()
    {
        if (Field.Read(session, _timing).Keys.Intersect(["cron", "every_ms", "interval", "dates"]).Count() != 1)
        {
            throw new FormatException(
                "Give one of --cron, --every, --interval and --date, such as --cron '0 9 * * *'.");
        }
    }
}
