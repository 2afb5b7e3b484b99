using System.Collections.Immutable;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Routing;
using TimeMachine.Grains.Advice;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Grains.Front;

/// <summary>Validates a collection's requests, assigns ids, and forwards them to the vnodes. Thread-safe.</summary>
internal sealed class CollectionJobs(CollectionName name, IVNodes vnodes, string cluster, TimeProvider time)
{
    public CollectionLanes Lanes => new(name, vnodes, time);

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    private StoppedRoutes Stopped => new(vnodes.KnownRoutes, new UnixMs(NowMs));

    /// <inheritdoc cref="IJobsGrain.CreateAsync"/>
    public Task<JobReply> CreateAsync(JobSpec job, RequestOptions? options) =>
        ChangeAsync(JobCall.Of(JobCallKind.Create, job, options));

    /// <inheritdoc cref="IJobsGrain.PutAsync"/>
    public Task<JobReply> PutAsync(JobSpec job, RequestOptions? options) =>
        ChangeAsync(JobCall.Of(JobCallKind.Put, job, options));

    /// <inheritdoc cref="IJobsGrain.DebounceAsync"/>
    public Task<JobReply> DebounceAsync(JobSpec job, long? waitMaxMs, RequestOptions? options) =>
        ChangeAsync(JobCall.Of(JobCallKind.Debounce, job, options) with { WaitMaxMs = waitMaxMs });

    /// <inheritdoc cref="IJobsGrain.DeleteAsync"/>
    public Task<JobReply> DeleteAsync(string id, RequestOptions? options) =>
        ChangeAsync(JobCall.Of(JobCallKind.Cancel, id, options));

    /// <inheritdoc cref="IJobsGrain.MoveAsync"/>
    public Task<JobReply> MoveAsync(string id, JobMove move, RequestOptions? options) =>
        ChangeAsync(JobCall.Of(JobCallKind.Move, id, options) with { Move = move });

    /// <inheritdoc cref="IJobsGrain.RunAsync"/>
    public Task<JobReply> RunAsync(string id, RequestOptions? options) =>
        ChangeAsync(JobCall.Of(JobCallKind.Run, id, options));

    /// <inheritdoc cref="IJobsGrain.RedriveAsync"/>
    public Task<JobReply> RedriveAsync(string id, RequestOptions? options) =>
        ChangeAsync(JobCall.Of(JobCallKind.Redrive, id, options));

    /// <inheritdoc cref="IJobsGrain.ReplayAsync"/>
    public Task<JobReply> ReplayAsync(string id, RequestOptions? options) =>
        ChangeAsync(JobCall.Of(JobCallKind.Replay, id, options));

    /// <inheritdoc cref="IJobsGrain.GiveUpAsync"/>
    public Task<JobReply> GiveUpAsync(string id, RequestOptions? options) =>
        ChangeAsync(JobCall.Of(JobCallKind.GiveUp, id, options));

    /// <inheritdoc cref="IJobsGrain.GetAsync"/>
    public async Task<JobReply> GetAsync(string id)
    {
        if ((CollectionErrorOf() ?? NameRules.Check("id", id)) is { } error)
        {
            return new JobReply { Error = error, Id = id ?? "" };
        }

        var request = new GetJob { Key = JobKey.Of(name.Database, name.Collection, id) };
        var answer = vnodes.Count > 0 ? await vnodes.AskAsync(request) : new(ErrorCode.Unavailable);
        return ReplyOf(request, answer, written: null);
    }

    /// <inheritdoc cref="IJobsGrain.CreateManyAsync"/>
    public async Task<BatchReply> CreateManyAsync(ImmutableArray<JobSpec> jobs, RequestOptions? options)
    {
        if (JobRules.CheckCount(jobs.IsDefault ? 0 : jobs.Length) is { } error)
        {
            return new BatchReply { Error = error };
        }

        if (vnodes.Count == 0)
        {
            return new BatchReply { Error = Replies.ErrorOf(ErrorCode.Unavailable) };
        }

        var bytes = jobs.Sum(static job => (long)(job?.Meta.Length ?? 0));
        if (!vnodes.MayBegin(name.Database, jobs.Length, bytes, out var retryAfterMs))
        {
            return new BatchReply { Error = Replies.Overloaded(retryAfterMs) };
        }

        var replies = jobs.Select(job => RefusalOf(job, options)).ToArray();
        var valid = Enumerable.Range(0, jobs.Length).Where(item => replies[item] is null).ToList();
        BatchOrder.Sort(valid, jobs, NowMs);
        var requests = valid.ConvertAll(item => RequestOf(JobRequestKind.Create, jobs[item], options, item));
        var answers = await new KeptLimits(vnodes).AskAllAsync(
            [.. requests.Zip(valid.Select(item => jobs[item].Lane))]);
        foreach (var (turn, item) in valid.Index())
        {
            replies[item] = ReplyOf(requests[turn], answers[turn], jobs[item]);
        }

        return new BatchReply { Jobs = [.. replies!] };
    }

    /// <inheritdoc cref="IJobChanges.ChangeAsync"/>
    public Task<JobReply> ChangeAsync(JobCall call)
    {
        if (KeptLimits.NeedsRead(call.Job?.Lane) || NeedsIdleSchedules(call))
        {
            return BeginEach([call])[0];
        }

        return Prepare(call, out var request) is { } refusal
            ? Task.FromResult(refusal)
            : FinishAsync(request!, vnodes.AskAsync(request!), call.Job);
    }

    /// <inheritdoc cref="IJobChanges.BeginEach"/>
    public Task<JobReply>[] BeginEach(IReadOnlyList<JobCall> calls)
    {
        var replies = new Task<JobReply>[calls.Count];
        var writes = new List<(JobRequest Request, LaneSpec? Lane)>(calls.Count);
        var ifIdle = new List<(JobRequest Request, LaneSpec? Lane)>();
        for (var i = 0; i < calls.Count; i++)
        {
            if (Prepare(calls[i], out var request) is { } refusal)
            {
                replies[i] = Task.FromResult(refusal);
            }
            else
            {
                (NeedsIdleSchedules(calls[i]) ? ifIdle : writes).Add((request!, calls[i].Job?.Lane));
            }
        }

        var answers = writes.Count == 0 ? [] : new KeptLimits(vnodes).AskEach(writes);
        var answersIfIdle = ifIdle.Count == 0 ? [] : IdleSchedules.AskEach(vnodes, ifIdle, time);
        for (var (i, next, nextIfIdle) = (0, 0, 0); i < replies.Length; i++)
        {
            replies[i] ??= NeedsIdleSchedules(calls[i])
                ? FinishAsync(ifIdle[nextIfIdle].Request, answersIfIdle[nextIfIdle++], calls[i].Job)
                : FinishAsync(writes[next].Request, answers[next++], calls[i].Job);
        }

        return replies;
    }

    /// <inheritdoc cref="IJobsGrain.ListAsync"/>
    public async Task<JobPage> ListAsync(JobQuery query)
    {
        if (vnodes.Count == 0)
        {
            return new JobPage { Error = Replies.ErrorOf(ErrorCode.Unavailable) };
        }

        if ((CollectionErrorOf() ?? JobRules.Check(query)) is { } error)
        {
            return new JobPage { Error = error };
        }

        var cursor = query.Cursor is { } text
            ? ListCursor.Decode(text, name.Database, name.Collection, vnodes.Count)
            : new ListCursor(0, default);
        if (cursor is null)
        {
            return new JobPage { Error = PageRules.BadCursor };
        }

        var request = new ListJobs
        {
            Range = new ListRange(name.Database, name.Collection) { After = cursor.After },
            State = query.State is { } state ? (JobState)state : null,
            Route = query.Route is { } route ? RouteKey.Of(name.Database, route) : default,
            From = new UnixMs(query.FromMs ?? long.MinValue),
            ToExclusive = new UnixMs(query.ToMs ?? long.MaxValue),
        };
        var page = await new JobLister(vnodes).ReadAsync(request, query.Limit, cursor.VNode);
        var openings = new JobOpenings(vnodes.KnownRoutes, time);
        return page.Code == ErrorCode.None
            ? new JobPage { Jobs = [.. page.Items.Select(openings.JobOf)], Cursor = page.Next?.Encode() }
            : new JobPage { Error = Replies.ErrorOf(page.Code) };
    }

    private static bool NeedsIdleSchedules(in JobCall call) =>
        call is { Kind: JobCallKind.Create, Options.IfSchedulesIdle: true };

    private static JobRequestKind KindOf(in JobCall call) => call.Kind switch
    {
        JobCallKind.Create => JobRequestKind.Create,
        JobCallKind.Put => call.Options is { IfWaiting: true } ? JobRequestKind.Edit : JobRequestKind.Upsert,
        JobCallKind.Debounce => JobRequestKind.Debounce,
        JobCallKind.Cancel => JobRequestKind.Cancel,
        JobCallKind.Move => JobRequestKind.Move,
        JobCallKind.Run => JobRequestKind.RunNow,
        JobCallKind.Redrive => JobRequestKind.Redrive,
        JobCallKind.Replay => JobRequestKind.Replay,
        JobCallKind.GiveUp => JobRequestKind.GiveUp,
        _ => throw new ArgumentOutOfRangeException(nameof(call), call.Kind, "The kind of the call is unknown."),
    };

    /// <summary>Checks a change, and makes its request.</summary>
    /// <returns>The refusal; null if the request may be sent.</returns>
    private JobReply? Prepare(in JobCall call, out JobRequest? request)
    {
        var error = call.Kind is JobCallKind.Create or JobCallKind.Put or JobCallKind.Debounce
            ? PrepareWrite(call, out request)
            : PrepareAction(call, out request);

        if (vnodes.Count == 0)
        {
            error ??= Replies.ErrorOf(ErrorCode.Unavailable);
        }

        return error is null ? null : new JobReply { Error = error, Id = request?.Key.Id ?? call.Id ?? "" };
    }

    private ErrorReply? PrepareWrite(in JobCall call, out JobRequest? request)
    {
        var error = RefusalOf(call.Job, call.Options)?.Error ?? FlowRules.CheckWaitMax(call.WaitMaxMs);
        request = error is null ? RequestOf(KindOf(call), call.Job!, call.Options, 0, call.WaitMaxMs) : null;
        return error;
    }

    private ErrorReply? PrepareAction(in JobCall call, out JobRequest? request)
    {
        var isMove = call.Kind == JobCallKind.Move;
        var error = (isMove ? JobRules.Check(call.Move, NowMs) : null)
            ?? CollectionErrorOf()
            ?? NameRules.Check("id", call.Id)
            ?? RequestRules.Check(call.Options);
        request = error is null ? ActionOf(KindOf(call), call.Id!, call.Options, isMove ? call.Move : null) : null;
        return error;
    }

    private async Task<JobReply> FinishAsync(KeyedCall request, Task<JobAnswer> answer, JobSpec? written)
    {
#pragma warning disable VSTHRD003 // The caller has just started the task.
        var reply = ReplyOf(request, await answer, written);
#pragma warning restore VSTHRD003
        return reply.IsOk && request is JobRequest action && MayBeUseless(action.Kind)
            ? reply with { Warning = await WarningOfAsync(action) }
            : reply;
    }

    /// <summary>The warning takes a read of the job. Moves and redrives can be frequent, so they get one only if a
    /// route can be an obstacle.</summary>
    private bool MayBeUseless(JobRequestKind kind) => kind switch
    {
        JobRequestKind.RunNow => true,
        JobRequestKind.Move or JobRequestKind.Redrive or JobRequestKind.Replay =>
            Stopped.ListStoppable(name.Database) is not (Found: [], IsComplete: true),
        _ => false,
    };

    /// <summary>Returns why a job that has just got a new time will not begin then.</summary>
    private async Task<string?> WarningOfAsync(JobRequest action)
    {
        if (await GetAsync(action.Key.Id) is not { Job: { State: JobStatus.Scheduled or JobStatus.Retrying } job })
        {
            return null;
        }

        var route = RouteKey.Of(name.Database, job.Route);
        var isMove = action.Kind == JobRequestKind.Move;
        if (isMove && job.Successor is not null)
        {
            // The successor has been moved, and the read does not show its expiry.
            return null;
        }

        var isForNow = !isMove || (action.TriggerTime is { } at ? at.Value <= NowMs : action.DelayMs <= 0);
        return Stopped.OfExpiry(route, new UnixMs(job.TriggerTimeMs), job.ExpireAfterMs ?? 0)
            ?? (isForNow ? Stopped.OfJobDueNow(route) : null)
            ?? (action.Kind == JobRequestKind.RunNow ? JobWarnings.OfLane(job, NowMs) : null);
    }

    private string? WarningOf(JobSpec written, in JobAnswer answer)
    {
        var ofWrite = JobWarnings.OfWrite(written, answer.Warning);
        if (written.ExpireAfterMs is not { } expireAfterMs)
        {
            return ofWrite;
        }

        var route = RouteKey.Of(name.Database, written.Route);
        return TimingWarnings.Join(ofWrite, Stopped.OfExpiry(route, answer.TriggerTime, expireAfterMs));
    }

    /// <returns>Null if the job is valid.</returns>
    private JobReply? RefusalOf(JobSpec? job, RequestOptions? options)
    {
        var error = CollectionErrorOf() ?? RequestRules.Check(options) ?? JobRules.Check(job, NowMs);
        error ??= Replies.OfFirstStart(vnodes.FirstStartWait, "job");
        return error is null ? null : new JobReply { Error = error, Id = job?.Id ?? "" };
    }

    private JobRequest RequestOf(
        JobRequestKind kind, JobSpec job, RequestOptions? options, int item, long? waitMaxMs = null)
    {
        var id = job.Id ?? (job.Lane is { Key: var key } ? $"{{{key}}}" : "") + IdOf(options, item);
        var request = new JobRequest
        {
            Kind = kind,
            Key = JobKey.Of(name.Database, name.Collection, id),
            TriggerTime = job.TriggerTimeMs is { } triggerMs ? new UnixMs(triggerMs) : null,
            DelayMs = job.DelayMs ?? 0,
            Content = ContentOf(job, options),
            WaitMaxMs = waitMaxMs,
            IfMatch = RequestIds.IfMatchOf(options),
        };
        var content = options?.IdempotencyKey is null ? 0 : (ulong)request.Fingerprint();
        return request with { RequestId = RequestIdOf(kind, id, options, item, content) };
    }

    private JobContent ContentOf(JobSpec job, RequestOptions? options) => new()
    {
        Route = RouteKey.Of(name.Database, job.Route),
        Mode = (DeliveryMode)job.Mode,
        Meta = job.Meta,
        Trace = TraceContext.TryParse(options?.TraceParent, out var trace) ? trace : default,
        TraceState = trace.IsNone ? "" : TraceStates.Of(options?.TraceState),
        ExpireAfterMs = job.ExpireAfterMs ?? 0,
        Tags = SearchMapper.TagsOf(job.Tags),
        Lane = LaneMapper.TermsOf(job.Lane),
        KeepsLaneLimits = job.Lane is { KeepsLimits: true } or { NamesConcurrency: false, NamesGap: false },
    };

    private JobRequest ActionOf(JobRequestKind kind, string id, RequestOptions? options, JobMove? move)
    {
        var request = new JobRequest
        {
            Kind = kind,
            Key = JobKey.Of(name.Database, name.Collection, id),
            TriggerTime = move?.TriggerTimeMs is { } triggerMs ? new UnixMs(triggerMs) : null,
            DelayMs = move?.DelayMs ?? 0,
            IfMatch = RequestIds.IfMatchOf(options),
        };
        return request with { RequestId = RequestIdOf(kind, id, options, 0, (ulong)request.Fingerprint()) };
    }

    /// <summary>Converts an answer, and adds the facts that depend on the request or on the cluster.</summary>
    private JobReply ReplyOf(KeyedCall call, in JobAnswer answer, JobSpec? written)
    {
        var reply = Replies.JobReplyOf(call.Key.Id, answer);
        if (answer.IsOk && written is not null && WarningOf(written, answer) is { } warning)
        {
            return reply with { Warning = warning };
        }

        if (answer.Body is JobView { Salt: { } salt } job)
        {
            var group = GroupId.Of(ShardMap.VNodeOf(job.Key, vnodes.Count));
            var webhookId = WebhookIds.Of(cluster, group, job.Version, salt, job.Content);
            var opensAtMs = new JobOpenings(vnodes.KnownRoutes, time).OpeningOf(job);
            return reply with { Job = reply.Job! with { WebhookId = webhookId, OpensAtMs = opensAtMs } };
        }

        return (answer.Code, call) switch
        {
            (ErrorCode.RouteNotFound, JobRequest { Content.Route: var route }) =>
                reply with { Error = Replies.NoRoute(name.Database, route.IsEmpty ? null : route.Id) },
            (ErrorCode.NotRedrivable, JobRequest { Kind: JobRequestKind.Replay }) =>
                Explained("The job is not delivered, so it cannot be replayed. A dead or unknown job needs a redrive."),
            (ErrorCode.MetaDeleted, JobRequest { Kind: JobRequestKind.Replay }) => Explained(
                "The job was delivered without keep_delivered on its route or database, so its meta was deleted."),
            (ErrorCode.InvalidRequest, _) when KeptLimits.ErrorOf(answer) is { } error => reply with { Error = error },
            (ErrorCode.InvalidRequest, JobRequest { Kind: JobRequestKind.GiveUp }) =>
                Explained("The job has had no attempt, so it cannot be given up. Cancel it or move it."),
            (ErrorCode.VersionMismatch, JobRequest { Kind: JobRequestKind.Create }) =>
                Explained("A schedule that is related to this job has an unfinished run."),
            (ErrorCode.TooLate, JobRequest { Kind: JobRequestKind.Debounce }) =>
                Explained("The job is being sent to another route. Change the route after that attempt."),
            _ => reply,
        };

        JobReply Explained(string message) => reply with { Error = reply.Error! with { Message = message } };
    }

    private ErrorReply? CollectionErrorOf() =>
        NameRules.Check("db", name.Database) ?? NameRules.Check("collection", name.Collection);

    /// <summary>Generates a job id. With an idempotency key, every repeat of the request gets the same id.</summary>
    private string IdOf(RequestOptions? options, int item) => options?.IdempotencyKey is { } key
        ? Convert.ToHexStringLower(RequestIds.HashOf(key, item, "id", name.Database, name.Collection))
        : Guid.CreateVersion7().ToString("N");

    private RequestId RequestIdOf(
        JobRequestKind kind, string id, RequestOptions? options, int item, ulong content) =>
        RequestIds.RequestIdOf(options, content, item, kind.ToString(), name.Database, name.Collection, id);
}
