using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Mvc;
using TimeMachine.Api.Access;
using TimeMachine.Api.Endpoints.Gatherings;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Jobs;

/// <summary>The operations on jobs. The XML comments of handlers appear in the OpenAPI document.</summary>
internal sealed class JobEndpoints(
    IGrainFactory grains,
    IJobCalls calls,
    IJobChanges changes,
    OperationPipeline pipeline,
    ApiMeter meter,
    TimeProvider clock)
{
    private const string Collection = "/job/{db}/{collection}";
    private const string Job = Collection + "/{id}";

    private long NowMs => clock.GetUtcNow().ToUnixTimeMilliseconds();

    public void Map(RouteGroupBuilder api)
    {
        api.MapPost(Collection, CreateAsync).WithName("createJob").RequireScope(ApiScope.Write);
        api.MapGet(Collection, ListAsync).WithName("listJobs").RequireScope(ApiScope.Read).ReservePage();
        api.MapPost(Collection + "/batch", CreateManyAsync).WithName("createJobs").RequireScope(ApiScope.Write);
        api.MapPost(Collection + "/gather", Gather).WithName("gatherCalls").RequireScope(ApiScope.Write);
        api.MapGet(Job, GetAsync).WithName("getJob").RequireScope(ApiScope.Read);
        api.MapPut(Job, PutAsync).WithName("putJob").RequireScope(ApiScope.Write);
        api.MapDelete(Job, DeleteAsync).WithName("deleteJob").RequireScope(ApiScope.Write);
        api.MapPost(Job + "/move", MoveAsync).WithName("moveJob").RequireScope(ApiScope.Write);
        api.MapPost(Job + "/run", RunAsync).WithName("runJob").RequireScope(ApiScope.Write);
        api.MapPost(Job + "/redrive", RedriveAsync).WithName("redriveJob").RequireScope(ApiScope.Write);
        api.MapPost(Job + "/replay", ReplayAsync).WithName("replayJob").RequireScope(ApiScope.Write);
        api.MapPost(Job + "/give-up", GiveUpAsync).WithName("giveUpJob").RequireScope(ApiScope.Write);
    }

    public static JobDeletionResponse DeletionOf(JobReply reply)
    {
        var outcome = JsonNamingPolicy.SnakeCaseLower.ConvertName(reply.Deleted.ToString());
        return new JobDeletionResponse("ok", reply.Id, reply.Version, outcome, reply.AttemptCount);
    }

    /// <summary>Create a job</summary>
    /// <remarks>
    /// At its trigger time, the cluster sends the job's <c>meta</c> to its route.
    ///
    /// Repeating the request is safe: while the job waits, the response is 200 and shows the job. The same id with
    /// different content returns 409. So does a create for a finished job; <c>details</c> then describe that job. If
    /// you omit <c>id</c>, the cluster chooses one.
    /// </remarks>
    /// <response code="201">It was created.</response>
    /// <response code="200">It existed already, with the same content. The response shows its current state.</response>
    [Body("""{"id":"swagger-1","delay_ms":600000,"route":"swagger-1","meta":{"order":43}}""")]
    [Errors(ErrorCodes.JobExists, ErrorCodes.RouteNotFound, ErrorCodes.RouteDeleted, ErrorCodes.VNodeFull)]
    [Errors(ErrorCodes.StorageFull, ErrorCodes.DatabaseJobsFull, ErrorCodes.DatabaseBytesFull)]
    [Errors(ErrorCodes.VersionMismatch)]
    private async Task<ApiResult<JobChangeResponse>> CreateAsync(
        string db,
        string collection,
        [AsParameters] CreateJobQuery query,
        JobSpecRequest body,
        ApiCall call,
        HttpContext http) =>
        body.Check(pathId: null, NowMs, out var job)
        ?? Changed(await ChangeAsync(http, db, collection, query.ToCall(job, call.Options)));

    /// <summary>List jobs</summary>
    /// <remarks>Returns the jobs of a collection page by page, in a stable order. A page can be shorter than
    /// <c>limit</c>, or empty. Only the last page has no <c>cursor</c>.</remarks>
    private async Task<ApiResult<JobPageResponse>> ListAsync(
        string db,
        string collection,
        [FromQuery, JobStates, Description("Only jobs in this state.")] string? state,
        [FromQuery, Description("Only jobs of this route.")] string? route,
        [FromQuery, Description("Only jobs with this trigger time or a later one: " + QueryTimes.Forms)] string? from,
        [FromQuery, Description("Only jobs with an earlier trigger time: " + QueryTimes.Forms)] string? to,
        [FromQuery, Range(1, Limits.PageItemsMax), Description(Paging.Limit)] int? limit,
        [FromQuery, Description(Paging.Cursor)] string? cursor)
    {
        ErrorReply? refusal = null;
        var query = new JobQuery
        {
            State = state is null ? null : JobStateConverter.Parse(state),
            Route = route,
            FromMs = QueryTimes.Read(nameof(from), from, ref refusal),
            ToMs = QueryTimes.Read(nameof(to), to, ref refusal),
            Limit = Paging.QueryOf(limit, cursor).Limit,
            Cursor = cursor,
        };
        if ((refusal ?? JobRules.Check(query)) is { } invalid)
        {
            return invalid;
        }

        var page = await grains.Jobs(db, collection).ListAsync(query);
        var jobs = page.Jobs.Select(static job => new JobResponse(job));
        return new(new JobPageResponse(jobs, page.Cursor), page.Error);
    }

    /// <summary>Create up to 10,000 jobs</summary>
    /// <remarks>
    /// Send a JSON array, or one job per line as <c>application/x-ndjson</c>. Each job is created or refused by itself,
    /// and <c>results</c> has an entry for each job in the same order.
    ///
    /// An array that is not valid JSON creates nothing. A line that is not valid JSON affects no other line.
    /// </remarks>
    /// <response code="200">One result for each job.</response>
    [Body(
        """
        [{"id":"swagger-2","delay_ms":600000,"route":"swagger-1","meta":{"order":44}},
         {"id":"swagger-3","delay_ms":600000,"route":"swagger-1","meta":{"order":45}}]
        """,
        BytesMax = Limits.BatchBytesMax,
        DocumentedAs = typeof(JobSpecRequest))]
    private async Task<ApiResult<BatchResultsResponse>> CreateManyAsync(
        string db, string collection, JobBatchRequest body, ApiCall call)
    {
        // A refused job keeps its place as null: the position of a job is part of its request id.
        var (jobs, refusals) = body.Check(NowMs);
        var reply = refusals.Contains(null)
            ? await calls.CreateManyAsync(new(db, collection), jobs!, call.Options)
            : new BatchReply();
        var results = refusals.Select((refusal, i) => (refusal ?? reply.Jobs[i].Error) is { } error
            ? new BatchResultResponse(i, reply: null, call.MayRead(db) ? error : WithoutReadAttribute.Reduce(error))
            : new BatchResultResponse(i, reply.Jobs[i], error: null));
        return new(new BatchResultsResponse(results), reply.Error);
    }

    /// <summary>Send up to 256 changes of jobs together</summary>
    /// <remarks>
    /// The client libraries combine concurrent calls with this operation. Each call has its own idempotency key and
    /// trace, and gets the response that it would get alone. You can repeat it alone, or in another gathering. The
    /// header <c>Idempotency-Key</c> covers the calls that have no key.
    ///
    /// The calls run in no particular order. Each result is on a line that starts with <c>{"index":</c>, and does
    /// not wait for slow calls.
    /// </remarks>
    /// <response code="200">One result for each call.</response>
    [Body(
        """[{"create":{"delay_ms":5000,"route":"swagger-1","meta":{"order":48}}}]""",
        DocumentedAs = typeof(GatheredCallRequest))]
    private GatheringResult Gather(string db, string collection, GatheringRequest body, ApiCall call, HttpContext http)
    {
        GatheringHeaders.ReportLeads(http, calls);
        var (nowMs, replies) = (NowMs, new Task<GatheredReply>[body.Calls.Count]);
        var valid = new List<JobCall>(replies.Length);
        for (var i = 0; i < replies.Length; i++)
        {
            var refusal = body.Calls[i].Check(call.Options?.IdempotencyKey, i, nowMs, out var one);
            if (refusal is not null)
            {
                replies[i] = Task.FromResult(GatheredReply.Of(refusal));
            }
            else
            {
                valid.Add(one);
            }
        }

        var begun = changes.BeginEach(new(db, collection), valid);
        for (var (i, next) = (0, 0); i < replies.Length; i++)
        {
            replies[i] ??= GatheredAsync(begun[next], valid[next++].Kind, db, http);
        }

        return new GatheringResult(replies, index => body.Calls[index].Operation.Id, pipeline, meter, clock);
    }

    /// <summary>Read a job</summary>
    /// <remarks>Shows the job with every change that was acknowledged before. <c>meta</c> is returned byte for byte. It
    /// is deleted when the job is cancelled or expired, or delivered without <c>keep_delivered</c>.</remarks>
    [Errors(ErrorCodes.JobNotFound)]
    private async Task<ApiResult<JobResponse>> GetAsync(string db, string collection, string id)
    {
        var reply = await calls.GetAsync(new(db, collection), id);
        return new(new JobResponse(reply.Job!), reply.Error);
    }

    /// <summary>Create or replace a job</summary>
    /// <remarks>
    /// Replaces a job that was never sent or is finished. <c>If-Match</c> replaces only that version, and
    /// <c>If-None-Match: *</c> only creates.
    ///
    /// A job that waits for another attempt is replaced only with <c>If-Match</c>. Its recipient may have received it
    /// already: <c>earlier_attempts</c> counts these requests.
    ///
    /// With <c>debounce</c>, the job is replaced in any state. An attempt with this content or a newer one follows, and
    /// never during another attempt of the id.
    /// </remarks>
    /// <response code="201">It was created.</response>
    /// <response code="200">It existed already, and was replaced.</response>
    [Body("""{"delay_ms":600000,"route":"swagger-1","meta":{"order":43,"reminder":true}}""")]
    [TakesVersion]
    [Errors(ErrorCodes.VersionMismatch, ErrorCodes.TooLate, ErrorCodes.TooManyRequests, ErrorCodes.RouteNotFound)]
    [Errors(ErrorCodes.RouteDeleted, ErrorCodes.VNodeFull, ErrorCodes.StorageFull, ErrorCodes.DatabaseJobsFull)]
    [Errors(ErrorCodes.DatabaseBytesFull, ErrorCodes.JobNotFound, ErrorCodes.Finished)]
    private async Task<ApiResult<JobChangeResponse>> PutAsync(
        string db,
        string collection,
        string id,
        [AsParameters] PutJobQuery query,
        JobSpecRequest body,
        ApiCall call,
        HttpContext http)
    {
        if ((body.Check(id, NowMs, out var job) ?? query.Check()) is { } invalid)
        {
            return invalid;
        }

        return Changed(await ChangeAsync(http, db, collection, query.ToCall(job, call.Options)));
    }

    /// <summary>Cancel a job</summary>
    /// <remarks>
    /// <c>outcome</c> shows whether you were in time:
    ///
    /// - <c>won</c>: the job was never attempted, and is never sent.
    /// - <c>stopped</c>: the job was attempted. There are no further attempts, but one under way may still arrive.
    /// - <c>erased</c>: the job was <c>dead</c> or <c>unknown</c>. Its <c>meta</c> is deleted.
    /// </remarks>
    [TakesVersion]
    [Errors(ErrorCodes.JobNotFound, ErrorCodes.VersionMismatch, ErrorCodes.Finished, ErrorCodes.TooManyRequests)]
    private async Task<ApiResult<JobDeletionResponse>> DeleteAsync(
        string db, string collection, string id, ApiCall call, HttpContext http)
    {
        var reply = await ChangeAsync(http, db, collection, JobCall.Of(JobCallKind.Cancel, id, call.Options));
        return new(DeletionOf(reply), reply.Error);
    }

    /// <summary>Change the trigger time of a job</summary>
    /// <remarks>Writes a new version with another trigger time, so that you need not send <c>meta</c> again. The
    /// conditions are those of PUT.</remarks>
    [Body("""{"delay_ms":900000}""")]
    [TakesVersion]
    [Errors(ErrorCodes.JobNotFound, ErrorCodes.RouteNotFound, ErrorCodes.RouteDeleted, ErrorCodes.TooLate)]
    [Errors(ErrorCodes.Finished, ErrorCodes.TooManyRequests, ErrorCodes.VersionMismatch)]
    private async Task<ApiResult<JobChangeResponse>> MoveAsync(
        string db, string collection, string id, JobMoveRequest body, ApiCall call, HttpContext http) =>
        body.Check(id, call.Options, NowMs, out var move) ?? Changed(await ChangeAsync(http, db, collection, move));

    /// <summary>Send a waiting job now</summary>
    /// <remarks>A job that was never sent gets a new version that is due now. A job that waits for another attempt
    /// keeps its version, and the attempt starts now. A due job of a lane keeps its version and its position.</remarks>
    [TakesVersion]
    [Errors(ErrorCodes.JobNotFound, ErrorCodes.RouteNotFound, ErrorCodes.RouteDeleted, ErrorCodes.TooLate)]
    [Errors(ErrorCodes.Finished, ErrorCodes.MetaDeleted, ErrorCodes.TooManyRequests, ErrorCodes.VersionMismatch)]
    private async Task<ApiResult<JobChangeResponse>> RunAsync(
        string db, string collection, string id, ApiCall call, HttpContext http) =>
        Changed(await ChangeAsync(http, db, collection, JobCall.Of(JobCallKind.Run, id, call.Options)));

    /// <summary>Send a dead or unknown job again</summary>
    /// <remarks>The job keeps its version, so the recipient gets the same <c>webhook-id</c>. If the route was deleted,
    /// create it first. A job in any other state is refused.</remarks>
    [TakesVersion]
    [Errors(ErrorCodes.JobNotFound, ErrorCodes.RouteNotFound, ErrorCodes.RouteDeleted, ErrorCodes.NotRedrivable)]
    [Errors(ErrorCodes.MetaDeleted, ErrorCodes.TooManyRequests, ErrorCodes.VersionMismatch)]
    private async Task<ApiResult<JobChangeResponse>> RedriveAsync(
        string db, string collection, string id, ApiCall call, HttpContext http) =>
        Changed(await ChangeAsync(http, db, collection, JobCall.Of(JobCallKind.Redrive, id, call.Options)));

    /// <summary>Send a delivered job again</summary>
    /// <remarks>The job must have been delivered with <c>keep_delivered</c> on its route or database. It gets a new
    /// version that is due now, so the recipient gets a new <c>webhook-id</c>. A job in any other state is refused.
    /// </remarks>
    [TakesVersion]
    [Errors(ErrorCodes.JobNotFound, ErrorCodes.RouteNotFound, ErrorCodes.RouteDeleted, ErrorCodes.NotRedrivable)]
    [Errors(ErrorCodes.MetaDeleted, ErrorCodes.TooManyRequests, ErrorCodes.VersionMismatch)]
    [Errors(ErrorCodes.DatabaseJobsFull)]
    private async Task<ApiResult<JobChangeResponse>> ReplayAsync(
        string db, string collection, string id, ApiCall call, HttpContext http) =>
        Changed(await ChangeAsync(http, db, collection, JobCall.Of(JobCallKind.Replay, id, call.Options)));

    /// <summary>Stop retrying a job</summary>
    /// <remarks>Makes a job dead that waits for another attempt. That frees its slot in a lane. The job keeps its
    /// <c>meta</c>, so you can redrive it later. No <c>on_dead</c> notification is sent.</remarks>
    [TakesVersion]
    [Errors(ErrorCodes.JobNotFound, ErrorCodes.TooLate, ErrorCodes.Finished, ErrorCodes.TooManyRequests)]
    [Errors(ErrorCodes.VersionMismatch)]
    private async Task<ApiResult<JobChangeResponse>> GiveUpAsync(
        string db, string collection, string id, ApiCall call, HttpContext http) =>
        Changed(await ChangeAsync(http, db, collection, JobCall.Of(JobCallKind.GiveUp, id, call.Options)));

    private static ApiResult<JobChangeResponse> Changed(JobReply reply) =>
        new(new JobChangeResponse(reply), reply.Error, reply.IsNew);

    private Task<JobReply> ChangeAsync(HttpContext http, string db, string collection, JobCall change)
    {
        GatheringHeaders.ReportLeads(http, calls);
        return ShowAsync(changes.ChangeAsync(new(db, collection), change), change.Kind, db, http);
    }

    private static Task<JobReply> ShowAsync(Task<JobReply> reply, JobCallKind kind, string db, HttpContext http) =>
        StoredWarnings.AreOf(kind) && !http.Features.GetRequiredFeature<ApiCall>().MayRead(db)
            ? StoredWarnings.HideAsync(reply)
            : reply;

    private static async Task<GatheredReply> GatheredAsync(
        Task<JobReply> begun, JobCallKind kind, string db, HttpContext http)
    {
#pragma warning disable VSTHRD003 // The caller has just started the task.
        var reply = await ShowAsync(begun, kind, db, http);
#pragma warning restore VSTHRD003
        if (reply.Error is not null)
        {
            return GatheredReply.Of(reply.Error);
        }

        return kind == JobCallKind.Cancel
            ? GatheredReply.Of(DeletionOf(reply), isNew: false)
            : GatheredReply.Of(new JobChangeResponse(reply), reply.IsNew);
    }
}
