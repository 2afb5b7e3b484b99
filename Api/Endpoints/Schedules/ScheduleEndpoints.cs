using Microsoft.AspNetCore.Mvc;
using TimeMachine.Api.Access;
using TimeMachine.Api.Endpoints.Declarations;
using TimeMachine.Api.Endpoints.Jobs;
using TimeMachine.Api.Http;

namespace TimeMachine.Api.Endpoints.Schedules;

/// <summary>The operations on schedules. The XML comments of handlers appear in the OpenAPI document.</summary>
internal sealed partial class ScheduleEndpoints(
    IGrainFactory grains,
    DeclaredFields declared,
    IJobCalls jobs,
    OperationPipeline pipeline,
    ApiMeter meter,
    TimeProvider clock)
{
    private const string Collection = "/schedule/{db}/{collection}";
    private const string Schedule = Collection + "/{id}";
    private const int PreviewLimitDefault = 10;
    private const string IdPrefix = "Only schedules whose id begins with this text, of up to 200 characters.";
    private const string SkipPrefix = "Leaves out the collections that begin with this text, of up to 200 characters.";
    private const string IfIdle = "True to refuse the run while a job of the schedule is unfinished, and false to "
        + "force it. Default: true, unless the schedule's overlap is allow.";
    private const string WrittenSchedule = "WrittenSchedule";
    private const string StateOnly = "id db collection state version";

    /// <summary>The definition in the request, and empty lists. Released clients require both.</summary>
    private const string OwnDefinition = StateOnly + " cron every_ms anchor_at dates time_zone start_at end_at count"
        + " exclude_dates route meta mode expire_after_ms missed missed_window_ms overlap jitter_ms keep_last"
        + " dialect interval unit anchor_local tags pause_with_route replace_retries lane alert description warning"
        + " next skipped open_jobs finished_jobs filled";

    public void Map(RouteGroupBuilder api)
    {
        api.MapPost(Collection + "/preview", PreviewAsync).WithName("previewSchedule").RequireScope(ApiScope.Read);
        api.MapPost(Collection, CreateAsync).WithName("createSchedule").RequireScope(ApiScope.Write);
        api.MapGet(Collection, ListAsync).WithName("listSchedules").RequireScope(ApiScope.Read).ReservePage();
        api.MapPost(Collection + "/gather", Gather).WithName("gatherScheduleCalls")
            .WithMetadata(new RequiredScope(ApiScope.Write, []) { Alternative = ApiScope.Read })
            .Produces<GatheredResultsResponse>(contentType: MediaType.Json);
        api.MapGet("/schedule/{db}", ListAllAsync).WithName("listAllSchedules").RequireScope(ApiScope.Read)
            .ReservePage();
        api.MapPut(Schedule, PutAsync).WithName("putSchedule").RequireScope(ApiScope.Write);
        api.MapPatch(Schedule, PatchAsync).WithName("patchSchedule").RequireScope(ApiScope.Write);
        api.MapGet(Schedule, GetAsync).WithName("getSchedule").RequireScope(ApiScope.Read);
        api.MapDelete(Schedule, DeleteAsync).WithName("deleteSchedule").RequireScope(ApiScope.Write);
        api.MapPost(Schedule + "/pause", PauseAsync).WithName("pauseSchedule").RequireScope(ApiScope.Write);
        api.MapPost(Schedule + "/resume", ResumeAsync).WithName("resumeSchedule").RequireScope(ApiScope.Write);
        api.MapPost(Schedule + "/run", RunAsync).WithName("runSchedule").RequireScope(ApiScope.Write);
        api.MapPost(Schedule + "/backfill", BackfillAsync).WithName("backfillSchedule").RequireScope(ApiScope.Write);
    }

    /// <summary>Show the next times of a timing</summary>
    /// <remarks>Computes the times in the timing's zone and in UTC, and stores nothing. If the cron expression or the
    /// zone is wrong, <c>details</c> may have a <c>position</c> and a <c>suggestion</c>.</remarks>
    [Body("""{"cron":"30 9 * * MON-FRI","time_zone":"Europe/Berlin"}""")]
    private async Task<ApiResult<ScheduleTimesResponse>> PreviewAsync(
        string db, string collection, SchedulePreviewRequest body)
    {
        var (timing, limit) = (body.ToTiming(), (int)(body.Limit ?? PreviewLimitDefault));
        if (ScheduleRules.CheckPreview(timing, limit, body.After) is { } invalid)
        {
            return invalid;
        }

        var reply = await grains.Schedules(db, collection).PreviewAsync(timing, limit, body.After);
        var times = reply.Times.Select(ScheduleTimeResponse.Of);
        bool? isAmbiguous = reply.IsAmbiguous ? true : null;
        return new(new(times, reply.TimeZoneData, reply.Description, reply.Warning, isAmbiguous), reply.Error);
    }

    /// <summary>Create a schedule</summary>
    /// <remarks>
    /// For each of its times, the schedule creates an ordinary job in its collection, with an id like
    /// <c>{report}@2027-01-05T09:30:00</c>. Each time gets exactly one job, or is listed in <c>skipped</c>.
    ///
    /// Repeating the request is safe. The same id with a different definition returns 409. A key without the scope
    /// <c>read</c> gets its own definition back, and empty lists of times and jobs.
    /// </remarks>
    /// <response code="201">It was created.</response>
    /// <response code="200">It existed already, with the same definition.</response>
    [Body("""{"id":"swagger-1","cron":"@daily","count":3,"route":"swagger-1","meta":{"report":"daily"}}""")]
    [Errors(ErrorCodes.ScheduleExists, ErrorCodes.RouteNotFound, ErrorCodes.RouteDeleted, ErrorCodes.TooManyRequests)]
    [Errors(ErrorCodes.VNodeFull, ErrorCodes.StorageFull, ErrorCodes.DatabaseJobsFull, ErrorCodes.DatabaseBytesFull)]
    [WithoutRead(WrittenSchedule, OwnDefinition)]
    private async Task<ApiResult<ScheduleResponse>> CreateAsync(
        string db, string collection, ScheduleSpecRequest body, ApiCall call) =>
        body.Check(pathId: null, out var schedule)
            ?? await ShowAsync(
                db,
                collection,
                async all => body.WarnOfState(await all.CreateAsync(schedule, call.Options)),
                call.MayRead(db) ? null : schedule);

    /// <summary>List schedules</summary>
    /// <remarks>Returns the schedules of a collection page by page, in a stable order. A page can be shorter than
    /// <c>limit</c>, or empty. Only the last page has no <c>cursor</c>.</remarks>
    private async Task<ApiResult<SchedulePageResponse>> ListAsync(
        string db,
        string collection,
        [FromQuery, Range(1, Limits.PageItemsMax), Description(Paging.Limit)] int? limit,
        [FromQuery, Description(Paging.Cursor)] string? cursor,
        [FromQuery(Name = "id_prefix"), Description(IdPrefix)] string? idPrefix)
    {
        var query = Paging.QueryOf(limit, cursor) with { IdPrefix = idPrefix };
        var page = await grains.Schedules(db, collection).ListAsync(query);
        var schedules = page.Schedules.Select(schedule => new ScheduleResponse(new(db, collection), schedule));
        return new(new SchedulePageResponse(schedules, page.Cursor), page.Error);
    }

    /// <summary>List the schedules of all collections</summary>
    /// <remarks>Returns the schedules of a database page by page, in a stable order. A page can be shorter than
    /// <c>limit</c>, or empty. Only the last page has no <c>cursor</c>.</remarks>
    private async Task<ApiResult<SchedulePageResponse>> ListAllAsync(
        string db,
        [FromQuery, Range(1, Limits.PageItemsMax), Description(Paging.Limit)] int? limit,
        [FromQuery, Description(Paging.Cursor)] string? cursor,
        [FromQuery, Description("True to list only overdue schedules. The others are not read.")] bool? overdue,
        [FromQuery(Name = "id_prefix"), Description(IdPrefix)] string? idPrefix,
        [FromQuery(Name = "skip_collection_prefix"), Description(SkipPrefix)] string? skipPrefix)
    {
        var all = grains.Schedules(db, collection: "");
        var query = Paging.QueryOf(limit, cursor) with { IdPrefix = idPrefix, SkipCollectionPrefix = skipPrefix };
        var page = await (overdue == true ? all.ListOverdueAsync(query) : all.ListAllAsync(query));
        var schedules = page.Schedules
            .Where(static schedule => schedule.Collection != ReservedNames.Declarations)
            .Select(schedule => new ScheduleResponse(new(db, schedule.Collection), schedule));
        return new(new SchedulePageResponse(schedules, page.Cursor), page.Error);
    }

    /// <summary>Create or replace a schedule</summary>
    /// <remarks>The schedule keeps its history, and stays paused if it was. A new timing applies from now
    /// on. An equal definition changes nothing, so an application can send this request at each start.
    /// <c>If-Match</c> replaces only that version. A key without the scope <c>read</c> gets its own definition back,
    /// and empty lists of times and jobs.</remarks>
    /// <response code="201">It was created.</response>
    /// <response code="200">It existed already.</response>
    [Body("""{"cron":"30 9 * * MON-FRI","time_zone":"Europe/Berlin","count":3,"route":"swagger-1","meta":{}}""")]
    [TakesVersion]
    [Errors(ErrorCodes.VersionMismatch, ErrorCodes.RouteNotFound, ErrorCodes.RouteDeleted, ErrorCodes.TooManyRequests)]
    [Errors(ErrorCodes.VNodeFull, ErrorCodes.StorageFull, ErrorCodes.DatabaseJobsFull, ErrorCodes.DatabaseBytesFull)]
    [WithoutRead(WrittenSchedule, OwnDefinition)]
    private async Task<ApiResult<ScheduleResponse>> PutAsync(
        string db, string collection, string id, ScheduleSpecRequest body, ApiCall call) =>
        body.Check(id, out var schedule)
            ?? await ShowAsync(
                db,
                collection,
                async all => await declared.WarnAsync(
                    new CollectionName(db, collection),
                    body.WarnOfState(await all.PutAsync(schedule, call.Options)),
                    isAsked: call.MayRead(db) && call.Options?.IfVersion is not null),
                call.MayRead(db) ? null : schedule);

    /// <summary>Change some fields of a schedule</summary>
    /// <remarks>Only the fields in the body change; <c>null</c> resets a field to its default. Another kind of timing
    /// replaces the old one. If two requests change different fields at the same time, both take effect.</remarks>
    [Body("""{"cron":"0 10 * * MON-FRI"}""")]
    [TakesVersion]
    [Errors(ErrorCodes.ScheduleNotFound, ErrorCodes.VersionMismatch, ErrorCodes.TooManyRequests)]
    [Errors(ErrorCodes.RouteNotFound, ErrorCodes.RouteDeleted, ErrorCodes.StorageFull, ErrorCodes.DatabaseBytesFull)]
    [WithoutRead("ScheduleChange", StateOnly)]
    private async Task<ApiResult<ScheduleResponse>> PatchAsync(
        string db, string collection, string id, SchedulePatchRequest body, ApiCall call) =>
        body.Check(id, out var schedule)
            ?? await ShowAsync(db, collection, async all => await declared.WarnAsync(
                new CollectionName(db, collection),
                body.WarnOfState(await all.PatchAsync(schedule, body.Given, call.Options)),
                isAsked: call.MayRead(db)));

    /// <summary>Read a schedule</summary>
    /// <remarks>Shows the definition, the next times, the newest jobs, and the times that were skipped.</remarks>
    [Errors(ErrorCodes.ScheduleNotFound)]
    private Task<ApiResult<ScheduleResponse>> GetAsync(string db, string collection, string id) =>
        ShowAsync(db, collection, schedules => schedules.GetAsync(id));

    /// <summary>Delete a schedule</summary>
    /// <remarks>No later time gets a job. Jobs that are already due go on, and can be cancelled like any other job.
    /// </remarks>
    [TakesVersion]
    [Errors(ErrorCodes.ScheduleNotFound, ErrorCodes.VersionMismatch, ErrorCodes.TooManyRequests)]
    private async Task<ApiResult<ScheduleDeletionResponse>> DeleteAsync(
        string db, string collection, string id, ApiCall call) =>
        new(new("ok", id), (await grains.Schedules(db, collection).DeleteAsync(id, call.Options)).Error);

    /// <summary>Pause a schedule</summary>
    /// <remarks>No later time gets a job until the schedule is resumed. Jobs that are already due go on.</remarks>
    [TakesVersion]
    [Errors(ErrorCodes.ScheduleNotFound, ErrorCodes.VersionMismatch, ErrorCodes.TooManyRequests)]
    [WithoutRead("ScheduleChange", StateOnly)]
    private Task<ApiResult<ScheduleResponse>> PauseAsync(string db, string collection, string id, ApiCall call) =>
        ShowAsync(db, collection, schedules => schedules.PauseAsync(id, call.Options));

    /// <summary>Resume a schedule</summary>
    /// <remarks><c>missed</c> decides about the times that passed during the pause. By default, the latest of them gets
    /// its job now.</remarks>
    [TakesVersion]
    [Errors(ErrorCodes.ScheduleNotFound, ErrorCodes.VersionMismatch, ErrorCodes.TooManyRequests)]
    [Errors(ErrorCodes.RouteDeleted, ErrorCodes.StorageFull)]
    [WithoutRead("ScheduleChange", StateOnly)]
    private Task<ApiResult<ScheduleResponse>> ResumeAsync(string db, string collection, string id, ApiCall call) =>
        ShowAsync(db, collection, schedules => schedules.ResumeAsync(id, call.Options));

    /// <summary>Run a schedule now</summary>
    /// <remarks>Creates an extra job that is due now, even during a pause. It obeys <c>overlap</c> unless you force
    /// it. The schedule's times do not change. The response describes the job.</remarks>
    [Errors(ErrorCodes.ScheduleNotFound, ErrorCodes.TooManyRequests, ErrorCodes.RouteDeleted, ErrorCodes.VNodeFull)]
    [Errors(ErrorCodes.StorageFull, ErrorCodes.DatabaseJobsFull, ErrorCodes.DatabaseBytesFull, ErrorCodes.TooLate)]
    private async Task<ApiResult<JobChangeResponse>> RunAsync(
        string db,
        string collection,
        string id,
        [FromQuery(Name = "if_idle"), Description(IfIdle)] bool? ifIdle,
        ApiCall call)
    {
        var all = grains.Schedules(db, collection);
        var reply = await (ifIdle switch
        {
            null => all.RunAsync(id, call.Options),
            true => all.RunIfIdleAsync(id, call.Options),
            false => all.ForceRunAsync(id, call.Options),
        });
        return new(new JobChangeResponse(call.MayRead(db) ? reply : reply with { Warning = null }), reply.Error);
    }

    /// <summary>Create the jobs of past times</summary>
    /// <remarks>Each time of the range gets a job that is due now, unless it has had one. The range may have up to
    /// 1,000 times. After an error, repeat the request: it creates only the missing jobs. 412 means that the schedule
    /// was changed meanwhile.</remarks>
    [Body("""{"from":"2026-01-05T00:00:00Z","to":"2026-01-06T00:00:00Z"}""")]
    [Errors(ErrorCodes.ScheduleNotFound, ErrorCodes.RangeForgotten, ErrorCodes.VersionMismatch)]
    [Errors(ErrorCodes.RouteDeleted)]
    [Errors(ErrorCodes.VNodeFull, ErrorCodes.StorageFull, ErrorCodes.DatabaseJobsFull, ErrorCodes.DatabaseBytesFull)]
    [WithoutRead("BackfillResult", "status created_count")]
    private async Task<ApiResult<BackfillResultResponse>> BackfillAsync(
        string db, string collection, string id, BackfillRequest body, ApiCall call)
    {
        if (body is not { From: { } from, To: { } to })
        {
            return InvalidField.Because(body.From is null ? "from" : "to", "is required");
        }

        var reply = await grains.Schedules(db, collection).BackfillAsync(id, new() { FromMs = from, ToMs = to });

        // The suggested end of a range is a time of the schedule.
        var error = reply.Error is { } refusal && !call.MayRead(db)
            ? refusal with { Details = refusal.Details.Remove("suggestion") }
            : reply.Error;
        return new(new("ok", reply.CreatedCount, reply.FilledCount, reply.Warning), error);
    }

    /// <summary>A repeated request may succeed although the schedule has been deleted or replaced since. So a key
    /// that may not read gets its <c>own</c> definition instead of the stored one.</summary>
    private async Task<ApiResult<ScheduleResponse>> ShowAsync(
        string db, string collection, Func<ISchedulesGrain, Task<ScheduleReply>> call, ScheduleSpec? own = null)
    {
        var schedules = grains.Schedules(db, collection);

        // The preview comes first, so that its failure cannot hide a change.
        var preview = own is null ? null : await schedules.PreviewAsync(own.Timing, limit: 1);
        var reply = await call(schedules);
        var shown = own is null || reply.Schedule is not { } stored ? reply.Schedule : new Schedule
        {
            Spec = own,
            State = stored.State,
            Version = stored.Version,
            Description = preview!.Description,
            Warning = $"{preview.Warning} {reply.RouteWarning}".Trim() is { Length: > 0 } warning ? warning : null,
        };
        return reply.Error is null && shown is { } schedule
            ? new ApiResult<ScheduleResponse>(new(new(db, collection), schedule), isNew: reply.IsNew)
            : reply.Error ?? Refusals.Of(ErrorCodes.ScheduleNotFound) with
            {
                Message = "This request was carried out before, and the schedule has been deleted since.",
            };
    }
}
