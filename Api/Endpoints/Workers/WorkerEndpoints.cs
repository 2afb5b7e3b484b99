using TimeMachine.Api.Access;
using TimeMachine.Api.Http;

namespace TimeMachine.Api.Endpoints.Workers;

/// <summary>The operations of workers on pull routes.</summary>
internal sealed class WorkerEndpoints(
    IWorkerCalls calls, Credentials credentials, IHostApplicationLifetime life, TimeProvider clock)
{
    private const string Route = "/route/{db}/{id}";
    private const int PullBytesMax = 4 * 1_024;

    public void Map(RouteGroupBuilder api)
    {
        api.MapPost(Route + "/pull", PullAsync).WithName("pullJobs").RequireScope(ApiScope.Work);
        api.MapPost(Route + "/extend", ExtendAsync).WithName("extendLeases").RequireScope(ApiScope.Work);
        api.MapPost(Route + "/settle", SettleAsync).WithName("settleJobs").RequireScope(ApiScope.Work);
    }

    /// <summary>Wait for due jobs</summary>
    /// <remarks>Returns as soon as one job is due, or without jobs after <c>wait_ms</c>. Each job has a lease: extend
    /// or settle it in time, or the job runs again. Ask only for as many jobs as you can begin at once, and stay with
    /// one node.</remarks>
    [Body("""{"max":1,"wait_ms":1000,"worker":"swagger"}""", IsOptional = true, BytesMax = PullBytesMax,
        IsFreedEarly = true)]
    [Errors(ErrorCodes.RouteNotFound)]
    [ReceiptsHeader("`true` offers receipts: the worker obeys `awaits_receipts`. A job that is lost on its way then "
        + "returns after 1 s, and no attempt counts.")]
    private async Task<ApiResult<PulledJobsResponse>> PullAsync(
        string db, string id, PullRequest body, ApiCall call, HttpContext http)
    {
        if (WorkerRules.Check(body.Spec) is { } invalid)
        {
            return invalid;
        }

        var workers = calls.Of(db);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, life.ApplicationStopping);
        var pull = body.Spec with
        {
            SendsReceipts = ReceiptsHeaderAttribute.IsSetIn(http.Request),
            WaitMs = WaitMsOf(body.Spec, call.Caller),
            WorkerVersion = WorkerHeaders.VersionOf(http.Request),
            Client = WorkerHeaders.ClientOf(http.Request),
        };
        var begunAt = clock.GetTimestamp();
        PullReply reply;
        try
        {
            reply = await workers.PullAsync(id, pull, end.Token);
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested)
        {
            return Refusals.Unavailable;
        }

        // The key may have been deleted during the wait, or the worker may be gone.
        var isAllowed = reply.Jobs.IsEmpty || await credentials.AreValidAsync(http.Request);
        if (!reply.Jobs.IsEmpty && (!isAllowed || http.RequestAborted.IsCancellationRequested))
        {
            await ReleaseAsync(db, id, reply);
            return isAllowed ? Refusals.Unavailable : Refusals.Of(ErrorCodes.Unauthorized);
        }

        if (reply.IsStale(clock.GetElapsedTime(begunAt)))
        {
            await ReleaseAsync(db, id, reply);
            reply = new PullReply();
        }

        // A pull may wait for long, so it cannot reserve its memory in advance.
        if (!call.Response.TryReserve(reply.Jobs.Sum(static job => job.Meta.Length)))
        {
            await ReleaseAsync(db, id, reply);
            return Refusals.TooManyResponses;
        }

        var jobs = reply.Jobs.Select(static job => new PulledJobResponse(job));
        var response = new PulledJobsResponse(jobs)
        {
            AwaitsReceipts = reply.AwaitsReceipts ? true : null,
            AwaitsReports = reply.AwaitsReports ? true : null,
            Protocol = reply.Protocol,
            AcceptsTraceIds = reply.AcceptsTraceIds ? true : null,
            Warning = WarningOf(http.Request),
        };
        return new(response, reply.Error);
    }

    /// <summary>Extend leases</summary>
    /// <remarks>Keeps jobs for longer, and shows whether they were cancelled. A lease counts from when you sent this
    /// request. Repeating the request is safe.</remarks>
    [Body("""{"leases":["AQICAAAAAAAAAABvcmRlcnMAc3dhZ2dlci0x"],"lease_ms":30000}""", BytesMax = Limits.LeasesBytesMax)]
    [ReceiptsHeader("`true`: the jobs wait for this response before they begin. Known results then wait at most 250 ms "
        + "for the others, which are returned as `unavailable`.")]
    private async Task<ApiResult<LeaseResultsResponse>> ExtendAsync(
        string db, string id, ExtendRequest body, HttpContext http)
    {
        var extend = body.Spec with
        {
            IsReceipt = ReceiptsHeaderAttribute.IsSetIn(http.Request),
            Process = WorkerHeaders.ProcessOf(http.Request),
            WorkerVersion = WorkerHeaders.VersionOf(http.Request),
            Client = WorkerHeaders.ClientOf(http.Request),
        };
        var warning = WarningOf(http.Request);
        return WorkerRules.Check(extend) ?? ResultsOf(await calls.Of(db).ExtendAsync(id, extend), warning);
    }

    /// <summary>Report how jobs have ended</summary>
    /// <remarks>Repeating the request is safe. A job that is <c>done</c> after its lease has lapsed still becomes
    /// <c>delivered</c>, unless another attempt has begun.</remarks>
    [Body(
        """{"jobs":[{"lease":"AQICAAAAAAAAAABvcmRlcnMAc3dhZ2dlci0x","outcome":"done"}]}""",
        BytesMax = Limits.LeasesBytesMax)]
    private async Task<ApiResult<LeaseResultsResponse>> SettleAsync(string db, string id, SettleRequest body)
    {
        var jobs = body.ToSettlements();
        return WorkerRules.Check(jobs) ?? ResultsOf(await calls.Of(db).SettleAsync(id, jobs));
    }

    private static string? WarningOf(HttpRequest request) =>
        ReceiptsHeaderAttribute.WarningOf(request) ?? WorkerHeaders.WarningOf(request);

    private static ApiResult<LeaseResultsResponse> ResultsOf(LeasesReply reply, string? warning = null)
    {
        var results = reply.Results.Select(static one => new LeaseResultResponse(one));
        return new(new LeaseResultsResponse(results) { Warning = warning }, reply.Error);
    }

    private Task<LeasesReply> ReleaseAsync(string db, string id, PullReply reply)
    {
        var unseen = reply.Jobs.Select(static job => new Settlement(job.Lease, WorkOutcome.Release));
        return calls.Of(db).SettleAsync(id, [.. unseen]);
    }

    /// <summary>A pull ends with its token.</summary>
    private int WaitMsOf(PullSpec pull, Caller caller) => caller is { IsToken: true, ExpiresAtMs: { } endMs }
        ? (int)Math.Clamp(endMs - clock.GetUtcNow().ToUnixTimeMilliseconds(), 0, pull.WaitMs)
        : pull.WaitMs;
}
