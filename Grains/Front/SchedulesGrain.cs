using Orleans.Concurrency;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Timetables;
using TimeMachine.Grains.Advice;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.Routing;
using TimeMachine.Grains.TimeZones;

namespace TimeMachine.Grains.Front;

/// <summary>Validates the requests for a collection's schedules, and forwards them to the vnodes.</summary>
[StatelessWorker]
[Reentrant]
internal sealed class SchedulesGrain(IVNodes vnodes, ISystemGroup systemGroup, TimeZoneData zones, TimeProvider time)
    : Grain, ISchedulesGrain
{
    private const int NextCount = 10;

    /// <summary>A patch that has lost against this many other changes is refused as overloaded.</summary>
    private const int PatchTriesMax = 32;

    /// <summary>A caller's "now" may be ahead of this node's clock. Up to this difference, a backfill ends at the
    /// node's time instead of being refused.</summary>
    private const long BackfillAheadMsMax = 60_000;

    private CollectionName? _name;

    /// <summary>The collection that the grain's key names. A node without a silo sets it.</summary>
    public CollectionName Name
    {
        get => _name ??= CollectionName.Parse(this.GetPrimaryKeyString());
        init => _name = value;
    }

    /// <summary>The simulator replaces it with a seeded source.</summary>
    public Func<RequestId> NewRequestId { get; init; } = RequestIds.Draw;

    private UnixMs Now => new(time.GetUtcNow().ToUnixTimeMilliseconds());

    private StoppedRoutes Stopped => new(vnodes.KnownRoutes, Now);

    public Task<ScheduleReply> CreateAsync(ScheduleSpec schedule, RequestOptions? options = null) =>
        WriteAsync(schedule, options, onlyCreates: true);

    public Task<ScheduleReply> PutAsync(ScheduleSpec schedule, RequestOptions? options = null) =>
        WriteAsync(schedule, options, onlyCreates: false);

    public async Task<ScheduleReply> PatchAsync(
        ScheduleSpec schedule, ScheduleFields fields, RequestOptions? options = null)
    {
        if ((schedule?.Timing is null ? ScheduleRules.Check(schedule) : Check(schedule.Id, options)) is { } error)
        {
            return new ScheduleReply { Error = error };
        }

        for (var tries = 0; tries < PatchTriesMax; tries++)
        {
            if (await TryPatchAsync(schedule!, fields, options) is { } reply)
            {
                return reply;
            }
        }

        return new ScheduleReply { Error = Replies.ErrorOf(ErrorCode.Overloaded) };
    }

    public async Task<ScheduleReply> GetAsync(string id) =>
        Check(id, null) is { } error ? new ScheduleReply { Error = error } : ReplyOf(await ReadAsync(id));

    public Task<ScheduleReply> DeleteAsync(string id, RequestOptions? options = null) =>
        ActAsync(new DeleteSchedule(), id, options);

    public Task<ScheduleReply> PauseAsync(string id, RequestOptions? options = null) =>
        ActAsync(new PauseSchedule(), id, options);

    public async Task<ScheduleReply> ResumeAsync(string id, RequestOptions? options = null)
    {
        var reply = await ActAsync(new ResumeSchedule(), id, options);
        return reply.Schedule is { Spec.Route: var route }
            ? WithWarning(reply, Stopped.OfResumedSchedule(RouteKey.Of(Name.Database, route)))
            : reply;
    }

    public async Task<JobReply> RunAsync(string id, RequestOptions? options = null)
    {
        if (Check(id, options) is { } error)
        {
            return new JobReply { Error = error };
        }

        var get = new GetSchedule { Key = KeyOf(id) };
        var found = await vnodes.AskAsync(get);
        if (!found.IsOk && found.Code != ErrorCode.ScheduleNotFound)
        {
            return new JobReply { Error = ErrorOf(found) };
        }

        // A deleted schedule still responds to a repeat, so that run is sent too.
        var allowsOverlap = found.BodyOf(get)?.Row.Definition.Overlap == OverlapPolicy.Allow;
        return await RunAsync(new RunSchedule { IfIdle = !allowsOverlap }, id, options);
    }

    public Task<JobReply> ForceRunAsync(string id, RequestOptions? options = null) =>
        RunAsync(new RunSchedule(), id, options);

    public Task<JobReply> RunIfIdleAsync(string id, RequestOptions? options = null) =>
        RunAsync(new RunSchedule { IfIdle = true }, id, options);

    public Task<SchedulePage> ListAsync(PageQuery query) => ReadPageAsync(Name.Collection, query, CheckName());

    public Task<SchedulePage> ListAllAsync(PageQuery query) =>
        ReadPageAsync(collection: "", query, NameRules.Check("db", Name.Database));

    public Task<SchedulePage> ListOverdueAsync(PageQuery query) =>
        ReadPageAsync(collection: "", query, NameRules.Check("db", Name.Database), isOverdueOnly: true);

    public Task<PreviewReply> PreviewAsync(ScheduleTiming timing, int limit = 10, long? afterMs = null)
    {
        if ((ScheduleRules.CheckPreview(timing, limit, afterMs) ?? TimingMapper.Check(timing, zones, Now)) is { } error)
        {
            return Task.FromResult(new PreviewReply { Error = error });
        }

        var after = afterMs is { } ms ? new UnixMs(ms) : Now;
        var timetable = TimingMapper.TimetableOf(timing, zones);
        var timeline = Timeline.Of(timetable, zones, after)!;
        var times = timeline.Take(new TimetableCursor(after), (int)Math.Min(limit, timing.Count ?? limit));
        return Task.FromResult(new PreviewReply
        {
            Times = [.. times.Select(occurrence => TimingMapper.TimeOf(occurrence, timeline))],
            TimeZoneData = zones.Version,
            Description = TimingDescription.Of(timetable),
            Warning = TimingWarnings.Of(timetable, zones, after),
            IsAmbiguous = CronNotes.Of(timetable)?.Readings is not null,
        });
    }

    public async Task<BackfillReply> BackfillAsync(string id, ScheduleRange range)
    {
        var now = Now.Value;
        var invalid = ScheduleRules.Check(range) ?? (range.ToMs > now + BackfillAheadMsMax
            ? InvalidField.Because("to", "must not be more than a minute in the future")
            : Check(id, null));
        if (invalid is not null)
        {
            return new BackfillReply { Error = invalid };
        }

        var get = new GetSchedule { Key = KeyOf(id) };
        var found = await vnodes.AskAsync(get);
        if (found.BodyOf(get) is not { } view)
        {
            return new BackfillReply { Error = ErrorOf(found) };
        }

        var row = view.Row;
        var times = new TimeRange(new UnixMs(range.FromMs), new UnixMs(Math.Min(range.ToMs, now)));
        var commands = Timeline.Of(row.Definition.Timetable, zones, row.CreatedAt) is { } timeline
            ? BackfillSchedule.For(view.Key, row, timeline, times, Limits.BackfillTimesMax + 1)
            : null;
        var error = commands switch
        {
            null => Replies.ErrorOf(ErrorCode.Unavailable) with { Message = "This node does not know the time zone." },
            { Count: > Limits.BackfillTimesMax } => TooLong(commands[^2].Occurrence.Time),
            _ => times.From <= row.Filled.Forgotten?.To ? Replies.ErrorOf(ErrorCode.RangeForgotten) : null,
        };
        var backfills = new Backfills(vnodes, time, NewRequestId, answer => ErrorOf(answer));
        var reply = error is null ? await backfills.FillAsync(commands!, row.Filled) : new() { Error = error };
        var content = row.Definition.Content;
        return reply.IsOk && reply.CreatedCount > 0
            ? reply with { Warning = Stopped.OfJobsDueNow(content.Route, content.ExpireAfterMs) }
            : reply;
    }

    /// <summary>Adds a warning that only a caller who may read the schedule gets.</summary>
    private static ScheduleReply WithWarning(ScheduleReply reply, string? warning) => reply.Schedule is { } schedule
        ? reply with { Schedule = schedule with { Warning = TimingWarnings.Join(warning, schedule.Warning) } }
        : reply;

    /// <summary>An error about <c>cron</c> quotes the expression. The caller may not be allowed to read a stored one.
    /// </summary>
    private static ScheduleReply RefusalOfPatch(ErrorReply error, ScheduleFields fields)
    {
        var isOfStored = error.Details.GetValueOrDefault("field") == "cron" && !fields.HasFlag(ScheduleFields.Cron)
            && fields.HasFlag(ScheduleFields.Dialect);
        var unfit = InvalidField.Because("dialect", "does not fit the stored expression. Change cron with it");
        return new ScheduleReply { Error = isOfStored ? unfit : error };
    }

    private static ErrorReply TooLong(UnixMs last) => TimingMapper.Suggesting(
        InvalidField.Because("to", "must be earlier: one backfill covers at most 1,000 times", "1000"),
        new LocalMs(last.Value).ToString() + "Z");

    private ErrorReply? ErrorOf(in JobAnswer answer, string? route = null) => answer.Code switch
    {
        ErrorCode.RouteNotFound => Replies.NoRoute(Name.Database, route),
        ErrorCode.RouteDeleted => Replies.ErrorOf(answer.Code) with
        {
            Message = "The schedule's route was deleted. Create the route, and then PUT the schedule again.",
        },
        ErrorCode.TooLate => Replies.ErrorOf(answer.Code) with
        {
            Message = "The schedule has an unfinished job, so no run was created. To run beside it, force the run: "
                + "if_idle=false, --force or ForceRunAsync.",
        },
        ErrorCode.TooManyRequests => Replies.ErrorOf(answer.Code) with
        {
            Message = "The schedule was changed too often within a minute by requests with an Idempotency-Key.",
        },
        _ => Replies.ErrorOf(answer),
    };

    private async Task<JobReply> RunAsync(RunSchedule run, string id, RequestOptions? options)
    {
        if (Check(id, options) is { } error)
        {
            return new JobReply { Error = error };
        }

        var answer = await ChangeAsync(run, id, options);
        if (!answer.IsOk)
        {
            return new JobReply { Error = ErrorOf(answer) };
        }

        var name = OccurrenceId.NameOfRun(answer.Version);
        var job = answer with { State = JobState.Scheduled, Body = null };
        var warning = answer.Body is ScheduleView { Row.Definition.Content: var content }
            ? Stopped.OfJobDueNow(content.Route, content.ExpireAfterMs)
            : null;
        return Replies.JobReplyOf(OccurrenceId.Of(id, name), job) with { Warning = warning };
    }

    private async Task<SchedulePage> ReadPageAsync(
        string collection, PageQuery query, ErrorReply? badName, bool isOverdueOnly = false)
    {
        if ((badName ?? PageRules.Check(query) ?? CheckOpen()) is { } error)
        {
            return new SchedulePage { Error = error };
        }

        var cursor = query.Cursor is { } text
            ? ListCursor.Decode(text, Name.Database, collection, vnodes.Count)
            : new ListCursor(0, default);
        if (cursor is null)
        {
            return new SchedulePage { Error = PageRules.BadCursor };
        }

        var range = new ListRange(Name.Database, collection) { After = cursor.After };
        var filter = ListFilter.Of(query, range, vnodes.Level);
        var request = new ListSchedules
        {
            Range = range,
            FindsSuccess = true,
            IsOverdueOnly = isOverdueOnly,
            IdPrefix = filter?.PrefixForVNodes ?? "",
        };
        var page = await new JobLister(vnodes, filter).ReadAsync(request, query.Limit, cursor.VNode);
        if (page.Code != ErrorCode.None)
        {
            return new SchedulePage { Error = Replies.ErrorOf(page.Code) };
        }

        return new SchedulePage
        {
            Schedules = [.. page.Items.Select(view => Show(view, WarningOf(view), nextCount: 1))],
            Cursor = page.Next?.Encode(),
        };
    }

    private async Task<ScheduleReply> WriteAsync(ScheduleSpec spec, RequestOptions? options, bool onlyCreates)
    {
        var error = ScheduleRules.Check(spec) ?? TimingMapper.Check(spec.Timing, zones, Now) ?? Check(spec.Id, options);
        if (error is not null)
        {
            return new ScheduleReply { Error = error };
        }

        // An existing schedule may be given a timing that has ended. A new one would never do anything.
        var (definition, now) = (ScheduleMapper.DefinitionOf(Name.Database, spec, zones), Now);
        if (Timeline.Of(definition.Timetable, zones, now)!.Next(new TimetableCursor(now)) is null
            && await ReadAsync(spec.Id) is { IsOk: false } missing)
        {
            var field = spec.Timing.EndMs is not null ? "end_at"
                : spec.Timing.Interval is not null ? "interval"
                : spec.Timing.Dates.IsDefaultOrEmpty ? "cron" : "dates";
            var ended = InvalidField.Because(field, ScheduleRules.NoFutureTime);
            return new ScheduleReply { Error = missing.Code == ErrorCode.ScheduleNotFound ? ended : ErrorOf(missing) };
        }

        var command = new PutSchedule { Definition = definition, OnlyCreates = onlyCreates };
        if (await CheckAsync(definition.Alert) is { } refused)
        {
            return refused;
        }

        if (await CheckMeaningAsync(spec, definition) is { } unclear)
        {
            return new ScheduleReply { Error = unclear };
        }

        var isBlind = !onlyCreates && DroppedSettings.IsBlind(options);
        var dropped = isBlind ? await FindDroppedAsync(spec.Id, command) : null;
        return WithWarning(await ShowAsync(await ChangeAsync(command, spec.Id, options), spec.Route), dropped);
    }

    private async Task<ErrorReply?> CheckMeaningAsync(ScheduleSpec spec, ScheduleDefinition wanted)
    {
        if (!ScheduleChecks.MayBeUnclear(wanted, spec.Lane))
        {
            return null;
        }

        var get = new GetSchedule { Key = KeyOf(spec.Id) };
        var found = await vnodes.AskAsync(get);
        var stored = found.BodyOf(get)?.Row.Definition;
        return found.IsOk || found.Code == ErrorCode.ScheduleNotFound
            ? await ScheduleChecks.CheckMeaningAsync(get.Key, wanted, spec.Lane, stored, vnodes)
            : ErrorOf(found);
    }

    /// <summary>Compares a PUT with the stored schedule. If that cannot be read, the PUT goes on without a warning.
    /// </summary>
    private async Task<string?> FindDroppedAsync(string id, PutSchedule put)
    {
        if ((await vnodes.AskAsync(new GetSchedule { Key = KeyOf(id) })).Body is not ScheduleView { Row: var row })
        {
            return null;
        }

        var old = ScheduleMapper.SpecOf(id, row.Definition);
        var next = ScheduleMapper.SpecOf(id, put.Definition);
        return TimingWarnings.Join(DroppedSettings.OfPut(old, next), DroppedSettings.OfParts(old, next, Now));
    }

    /// <summary>Reads the schedule, and replaces that version. Replicas could not check the combined fields.</summary>
    /// <returns>Null if another change came between.</returns>
    private async Task<ScheduleReply?> TryPatchAsync(ScheduleSpec given, ScheduleFields fields, RequestOptions? options)
    {
        var get = new GetSchedule { Key = KeyOf(given.Id) };
        var found = await vnodes.AskAsync(get);
        if (found.BodyOf(get) is not { Key: var key, Row: var row })
        {
            return ReplyOf(found);
        }

        var patch = new SchedulePatch(given, fields);
        var old = ScheduleMapper.SpecOf(given.Id, row.Definition);
        var spec = patch.ApplyTo(old);
        if ((ScheduleRules.Check(spec) ?? TimingMapper.Check(spec.Timing, zones, Now)) is { } error)
        {
            return RefusalOfPatch(error, fields);
        }

        var definition = ScheduleMapper.DefinitionOf(Name.Database, spec, zones);
        if (await CheckAsync(fields.HasFlag(ScheduleFields.Alert) ? definition.Alert : null) is { } refused)
        {
            return refused;
        }

        if (await ScheduleChecks.CheckMeaningAsync(key, definition, spec.Lane, row.Definition, vnodes) is { } unclear)
        {
            return RefusalOfPatch(unclear, fields);
        }

        // A stale request is still sent, because it may be a repeat. No schedule has the version None.
        var wanted = RequestIds.IfMatchOf(options);
        var ifMatch = (wanted ?? row.Version) == row.Version ? row.Version : CommandNumber.None;
        var answer = await vnodes.AskAsync(new ChangeSchedule
        {
            Key = key,
            Command = new PutSchedule { Definition = definition, IfMatch = ifMatch },
            RequestId = RequestIds.RequestIdOf(
                options, patch.Fingerprint(), 0, "PatchSchedule", Name.Database, Name.Collection, given.Id),
        });
        var route = fields.HasFlag(ScheduleFields.Route) ? given.Route : null;
        var dropped = DroppedSettings.OfParts(old, ScheduleMapper.SpecOf(given.Id, definition), Now);
        return answer.Code == ErrorCode.VersionMismatch && wanted is null
            ? null
            : WithWarning(await ShowAsync(answer, route), dropped);
    }

    private async Task<ScheduleReply?> CheckAsync(AlertTerms? givenAlert)
    {
        var error = Replies.OfFirstStart(vnodes.FirstStartWait, "schedule")
            ?? await ScheduleChecks.CheckRouteAsync(givenAlert, vnodes.KnownRoutes, systemGroup);
        return error is null ? null : new ScheduleReply { Error = error };
    }

    private async Task<ScheduleReply> ActAsync(ScheduleCommand command, string id, RequestOptions? options) =>
        Check(id, options) is { } error
            ? new ScheduleReply { Error = error }
            : await ShowAsync(await ChangeAsync(command, id, options));

    private Task<JobAnswer> ChangeAsync(ScheduleCommand command, string id, RequestOptions? options)
    {
        var request = new ChangeSchedule
        {
            Key = KeyOf(id),
            Command = command with { IfMatch = RequestIds.IfMatchOf(options) },
        };

        // Tries with several versions are one request. So are those of a run whose schedule has changed its policy.
        var content = options?.VersionsHash is null ? request : request with { Command = command };
        if (content.Command is RunSchedule run)
        {
            content = content with { Command = run with { IfIdle = false } };
        }

        var kind = content.Command.Kind.ToString();
        return vnodes.AskAsync(request with
        {
            RequestId = RequestIds.RequestIdOf(
                options, content.Fingerprint(), 0, kind, Name.Database, Name.Collection, id),
        });
    }

    private Task<JobAnswer> ReadAsync(string id) => ScheduleReads.ReadAsync(vnodes, KeyOf(id));

    private async Task<ScheduleReply> ShowAsync(JobAnswer changed, string? route = null) =>
        ReplyOf(await ScheduleReads.WithSuccessAsync(vnodes, changed), route);

    private ScheduleReply ReplyOf(JobAnswer answer, string? route = null)
    {
        var view = answer.Body as ScheduleView;
        var warning = view is null ? null : WarningOf(view);
        var schedule = view is null ? null : Show(view, warning, NextCount);
        return new ScheduleReply
        {
            Error = ErrorOf(answer, route),
            Schedule = schedule,
            IsNew = answer.IsNew,
            Version = schedule?.Version ?? answer.Version.Value,
            RouteWarning = warning,
        };
    }

    /// <summary>A warning uses this node's copy of the routes. Proving that it is current can take 50 ms.</summary>
    private string? WarningOf(ScheduleView view) => ScheduleWarnings.Of(view, vnodes.KnownRoutes, zones, Now);

    private Schedule Show(ScheduleView view, string? routeWarning, int nextCount)
    {
        var schedule = ScheduleMapper.ScheduleOf(view, zones, Now, nextCount);
        schedule = ScheduleWarnings.WithRoute(schedule, view.Row, vnodes.KnownRoutes);
        return schedule with { Warning = TimingWarnings.Join(schedule.Warning, routeWarning) };
    }

    private JobKey KeyOf(string id) => JobKey.Of(Name.Database, Name.Collection, id);

    private ErrorReply? Check(string id, RequestOptions? options) =>
        CheckName() ?? ScheduleRules.CheckId(id) ?? RequestRules.Check(options) ?? CheckOpen();

    private ErrorReply? CheckOpen() => vnodes.Count == 0 ? Replies.ErrorOf(ErrorCode.Unavailable) : null;

    private ErrorReply? CheckName() =>
        NameRules.Check("db", Name.Database) ?? NameRules.Check("collection", Name.Collection);
}
