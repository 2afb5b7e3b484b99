using System.Collections.Immutable;
using TimeMachine.Core.Jobs;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Grains.Front;

/// <summary>The jobs of one collection: validates requests, gives ids, and asks the vnodes. Thread-safe.</summary>
/// <param name="name">The collection.</param>
/// <param name="service">The node.</param>
/// <param name="lister">Reads lists.</param>
/// <param name="time">The clocks.</param>
internal sealed class CollectionJobs(CollectionName name, NodeService service, JobLister lister, TimeProvider time)
{
    /// <inheritdoc cref="IJobsGrain.CreateAsync"/>
    public Task<JobReply> CreateAsync(JobSpec job, RequestOptions? options) =>
        WriteAsync(JobRequestKind.Create, job, options, 0);

    /// <inheritdoc cref="IJobsGrain.PutAsync"/>
    public Task<JobReply> PutAsync(JobSpec job, RequestOptions? options) =>
        WriteAsync(JobRequestKind.Upsert, job, options, 0);

    /// <inheritdoc cref="IJobsGrain.GetAsync"/>
    public Task<JobReply> GetAsync(string id) => ActAsync(JobRequestKind.Get, id, null);

    /// <inheritdoc cref="IJobsGrain.DeleteAsync"/>
    public Task<JobReply> DeleteAsync(string id, RequestOptions? options) =>
        ActAsync(JobRequestKind.Cancel, id, options);

    /// <inheritdoc cref="IJobsGrain.RunAsync"/>
    public Task<JobReply> RunAsync(string id, RequestOptions? options) =>
        ActAsync(JobRequestKind.RunNow, id, options);

    /// <inheritdoc cref="IJobsGrain.MoveAsync"/>
    public async Task<JobReply> MoveAsync(string id, JobMove move, RequestOptions? options)
    {
        if (JobRules.Check(move, time.GetUtcNow().ToUnixTimeMilliseconds()) is { } error)
        {
            return new JobReply { Error = error, Id = id ?? "" };
        }

        return await ActAsync(JobRequestKind.Move, id, options, move);
    }

    /// <inheritdoc cref="IJobsGrain.RedriveAsync"/>
    public Task<JobReply> RedriveAsync(string id, RequestOptions? options) =>
        ActAsync(JobRequestKind.Redrive, id, options);

    /// <inheritdoc cref="IJobsGrain.CreateManyAsync"/>
    public async Task<BatchReply> CreateManyAsync(ImmutableArray<JobSpec> jobs, RequestOptions? options)
    {
        if (JobRules.CheckCount(jobs.IsDefault ? 0 : jobs.Length) is { } error)
        {
            return new BatchReply { Error = error };
        }

        if (service.Router is not { } router)
        {
            return new BatchReply { Error = Replies.ErrorOf(ErrorCode.Unavailable) };
        }

        var bytes = jobs.Sum(static job => (long)(job?.Meta.Length ?? 0));
        if (router.TryBegin(name.Database, jobs.Length, bytes, out var retryAfterMs) is not { } begun)
        {
            var refusal = Replies.ErrorOf(ErrorCode.Overloaded);
            return new BatchReply
            {
                Error = refusal with { RetryAfterMs = Math.Max(refusal.RetryAfterMs, retryAfterMs) },
            };
        }

        var batch = new Batch(jobs, begun);
        await Task.WhenAll(batch.Firsts.Select(first => CreateOneAfterAnotherAsync(batch, first, options)));
        return new BatchReply { Jobs = [.. batch.Replies] };
    }

    /// <inheritdoc cref="IJobsGrain.ListAsync"/>
    public async Task<JobPage> ListAsync(JobQuery query)
    {
        if (service.Router is not { } router)
        {
            return new JobPage { Error = Replies.ErrorOf(ErrorCode.Unavailable) };
        }

        if ((CollectionErrorOf() ?? JobRules.Check(query)) is { } error)
        {
            return new JobPage { Error = error };
        }

        var cursor = query.Cursor is { } text
            ? ListCursor.Decode(text, name.Database, name.Collection, router.VNodeCount)
            : new ListCursor(0, default);
        if (cursor is null)
        {
            return new JobPage { Error = PageRules.BadCursor };
        }

        var request = new JobListRequest
        {
            Database = name.Database,
            Collection = name.Collection,
            After = cursor.After,
            State = query.State is { } state ? (JobState)state : null,
            Route = query.Route is { } route ? RouteKey.Of(name.Database, route) : default,
            From = new UnixMs(query.FromMs ?? long.MinValue),
            ToExclusive = new UnixMs(query.ToMs ?? long.MaxValue),
        };
        var page = await lister.ReadAsync(request, query.Limit, cursor.VNode);
        return page.Code == ErrorCode.None
            ? new JobPage { Jobs = [.. page.Jobs.Select(Replies.JobOf)], Cursor = page.Next?.Encode() }
            : new JobPage { Error = Replies.ErrorOf(page.Code) };
    }

    /// <summary>Those of a batch that name the same job are created in their order; the others at once.</summary>
    private async Task CreateOneAfterAnotherAsync(Batch batch, int first, RequestOptions? options)
    {
        for (var item = first; item >= 0; item = batch.Next[item])
        {
            batch.Replies[item] = await WriteAsync(JobRequestKind.Create, batch.Jobs[item], options, item, batch.Begun);
        }
    }

    private async Task<JobReply> WriteAsync(
        JobRequestKind kind, JobSpec? job, RequestOptions? options, int item, JobBatch? batch = null)
    {
        var nowMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        var error = CollectionErrorOf() ?? RequestRules.Check(options) ?? JobRules.Check(job, nowMs);
        if (error is not null)
        {
            return new JobReply { Error = error, Id = job?.Id ?? "" };
        }

        var id = job!.Id ?? IdOf(options, item);
        var request = new JobRequest
        {
            Kind = kind,
            Key = JobKey.Of(name.Database, name.Collection, id),
            TriggerTime = job.TriggerTimeMs is { } triggerMs ? new UnixMs(triggerMs) : null,
            DelayMs = job.DelayMs ?? 0,
            Route = RouteKey.Of(name.Database, job.Route),
            Mode = (DeliveryMode)job.Mode,
            Meta = job.Meta,
            Trace = TraceOf(options),
            ExpireAfterMs = job.ExpireAfterMs ?? 0,
            IfMatch = Identified.IfMatchOf(options),
        };
        var content = options?.IdempotencyKey is null ? 0 : (ulong)request.Sameness();
        return await AskAsync(id, request with { RequestId = RequestIdOf(kind, id, options, item, content) }, batch);
    }

    /// <summary>The leader of the job's vnode may run the version before, which does not read traces.</summary>
    private TraceContext TraceOf(RequestOptions? options) => service.Level >= FeatureLevel.Traces
        && TraceContext.TryParse(options?.TraceParent, out var trace) ? trace : default;

    private async Task<JobReply> ActAsync(
        JobRequestKind kind, string id, RequestOptions? options, JobMove? move = null)
    {
        var error = CollectionErrorOf() ?? NameRules.Check("id", id) ?? RequestRules.Check(options);
        if (error is not null)
        {
            return new JobReply { Error = error, Id = id ?? "" };
        }

        var request = new JobRequest
        {
            Kind = kind,
            Key = JobKey.Of(name.Database, name.Collection, id),
            TriggerTime = move?.TriggerTimeMs is { } triggerMs ? new UnixMs(triggerMs) : null,
            DelayMs = move?.DelayMs ?? 0,
            IfMatch = Identified.IfMatchOf(options),
        };
        return await AskAsync(id, kind == JobRequestKind.Get
            ? request
            : request with { RequestId = RequestIdOf(kind, id, options, 0, (ulong)request.Sameness()) });
    }

    private async Task<JobReply> AskAsync(string id, JobRequest request, JobBatch? batch = null)
    {
        var answer = service.Router is not { } router ? new JobAnswer(ErrorCode.Unavailable)
            : batch is null ? await router.AskAsync(request)
            : await router.AskAsync(request, batch);
        return Replies.JobReplyOf(id, answer);
    }

    private ErrorReply? CollectionErrorOf() =>
        NameRules.Check("db", name.Database) ?? NameRules.Check("collection", name.Collection);

    /// <summary>The id of a job that came without: the same for every repeat of one request.</summary>
    private string IdOf(RequestOptions? options, int item) => options?.IdempotencyKey is { } key
        ? Convert.ToHexStringLower(Identified.HashOf(key, item, "id", name.Database, name.Collection))
        : Guid.CreateVersion7().ToString("N");

    private RequestId RequestIdOf(
        JobRequestKind kind, string id, RequestOptions? options, int item, ulong content) =>
        Identified.RequestIdOf(options, content, item, kind.ToString(), name.Database, name.Collection, id);

    /// <summary>The jobs of a batch, and which of them name the same.</summary>
    private sealed class Batch
    {
        public Batch(ImmutableArray<JobSpec> jobs, JobBatch begun)
        {
            Begun = begun;
            Jobs = jobs;
            Replies = new JobReply[jobs.Length];
            Next = new int[jobs.Length];
            Array.Fill(Next, -1);
            var last = new Dictionary<string, int>(jobs.Length, StringComparer.Ordinal);
            for (var i = 0; i < jobs.Length; i++)
            {
                var isNamed = jobs[i]?.Id is not null;
                if (isNamed && last.TryGetValue(jobs[i].Id!, out var before))
                {
                    Next[before] = i;
                }
                else
                {
                    Firsts.Add(i);
                }

                if (isNamed)
                {
                    last[jobs[i].Id!] = i;
                }
            }
        }

        public JobBatch Begun { get; }

        public ImmutableArray<JobSpec> Jobs { get; }

        public JobReply[] Replies { get; }

        /// <summary>Of each item the next that names the same job; -1 if none does.</summary>
        public int[] Next { get; }

        /// <summary>The items before which no other names the same job.</summary>
        public List<int> Firsts { get; } = [];
    }
}
