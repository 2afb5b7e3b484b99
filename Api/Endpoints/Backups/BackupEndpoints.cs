using Microsoft.AspNetCore.Mvc;
using TimeMachine.Api.Endpoints.Cluster;
using TimeMachine.Api.Endpoints.Declarations;

namespace TimeMachine.Api.Endpoints.Backups;

/// <summary>Reads and restores backups, page by page.</summary>
internal sealed class BackupEndpoints(IGrainFactory grains)
{
    /// <summary>A page has a little more than 1 MiB of rows, which are copied and encoded.</summary>
    private const int PageBytes = 3 * 1024 * 1024;

    public void Map(RouteGroupBuilder api)
    {
        api.MapGet("/backup", ReadAsync).WithName("readBackup")
            .RequireScope(ApiScope.ClusterRead, ApiScope.Read, ApiScope.Admin).ReservePage(PageBytes);
        api.MapPost("/backup/record", RecordAsync).WithName("recordBackup")
            .RequireScope(ApiScope.ClusterRead, ApiScope.Read, ApiScope.Admin);
        api.MapPost("/restore", RestoreAsync).WithName("restoreBackup")
            .RequireScope(ApiScope.ClusterAdmin, ApiScope.Read, ApiScope.Write, ApiScope.Admin, ApiScope.ClusterRead);
        api.MapPost("/restore/fill", FillAsync).WithName("fillLosses")
            .RequireScope(ApiScope.ClusterAdmin, ApiScope.Read, ApiScope.Write, ApiScope.Admin, ApiScope.ClusterRead);
    }

    /// <summary>Read a page of a backup</summary>
    /// <remarks>Start without <c>cursor</c>, then send the <c>cursor</c> of each response until it is <c>null</c>.
    /// <c>deploy/backup.sh</c> does this. The pages contain the credentials of routes.</remarks>
    private async Task<ApiResult<BackupPageResponse>> ReadAsync(
        [FromQuery, Description("Only this database.")] string? db,
        [FromQuery, Description(Paging.Cursor)] string? cursor)
    {
        var page = await grains.Backups().ReadAsync(db, cursor);
        return new(new BackupPageResponse(page), page.Error);
    }

    /// <summary>Record a good backup</summary>
    /// <remarks>States that a backup of the whole cluster has just been stored. This resets the metric
    /// <c>timemachine_backup_age_seconds</c>. <c>tm backup create</c> calls it after it has written a file.</remarks>
    [Errors(ErrorCodes.PlanConflict, ErrorCodes.StorageFull)]
    private async Task<ApiResult<DoneResponse>> RecordAsync() =>
        ClusterEndpoints.Done(await grains.Cluster().RecordBackupAsync());

    /// <summary>Restore a page of a backup</summary>
    /// <remarks>Use <c>deploy/restore.sh</c>, because the order of the pages matters. Existing records stay as they
    /// are, so repeating the request is safe. Missing routes come back paused. In a cluster that is in use, so do
    /// schedules, and unfinished jobs come back in doubt.</remarks>
    [Body("""{"offset":0}""", BytesMax = Limits.RestoreBytesMax)]
    [Errors(ErrorCodes.VNodeFull, ErrorCodes.StorageFull, ErrorCodes.RouteDeleted)]
    [Errors(ErrorCodes.DatabaseRoutesFull, ErrorCodes.DatabaseJobsFull, ErrorCodes.DatabaseBytesFull)]
    private async Task<ApiResult<RestoreResultResponse>> RestoreAsync(RestorePageRequest body, ApiCall call)
    {
        if (body.Offset is not { } offset)
        {
            return InvalidField.Because("offset", "is required");
        }

        var page = new RestoreSpec
        {
            Data = body.Data,
            Offset = offset,
            IsOffsetVerified = body.OffsetVerified ?? false,
            StayedPaused = body.StayedPaused?.ConvertAll(static route => new RouteName(route?.Db!, route?.Id!)),
            ExpireBeforeMs = body.ExpireBefore,
            RestoresCancelled = body.RestoreCancelled ?? false,
            ChecksLimits = body.CheckLimits ?? false,
            IsNewCluster = body.NewCluster ?? false,
            HasStayedStopped = body.StayedStopped ?? false,
            ReplacesRoutes = body.ReplaceRoutes ?? false,
            Database = body.Db,
            KeysExpireAtMs = call.Caller.KeysExpireAtMs,
        };
        if (RestoreRules.Check(page) is { } invalid)
        {
            return invalid;
        }

        var reply = await grains.Backups().RestoreAsync(page);
        var error = reply.Error ?? (page.ReplacesRoutes ? await ReplacedRoutes.NoteAsync(grains, reply) : null);
        return new(new RestoreResultResponse(reply), error);
    }

    /// <summary>Fill losses from a page of a backup</summary>
    /// <remarks>Writes only the missing records that a recovery or a repair may have lost since the backup began.
    /// Unfinished jobs come back in doubt, and schedules and routes paused. API keys never come back. Send the pages of
    /// databases and routes first, then those of jobs and schedules, and then <c>complete</c>.
    /// <c>tm backup restore --fill</c> does this. Repeating the request is safe.</remarks>
    [Body("""{"begun_at":"2030-01-01T00:00:00Z","offset":0}""", BytesMax = Limits.RestoreBytesMax)]
    [Errors(ErrorCodes.VNodeFull, ErrorCodes.StorageFull)]
    private async Task<ApiResult<FillResultResponse>> FillAsync(FillPageRequest body)
    {
        if (body is not { BegunAt: { } begunAt, Offset: { } offset })
        {
            return InvalidField.Because(body.BegunAt is null ? "begun_at" : "offset", "is required");
        }

        var reply = await grains.Fills().FillAsync(new FillSpec
        {
            Data = body.Data,
            BegunAtMs = begunAt,
            Offset = offset,
            IsOffsetVerified = body.OffsetVerified ?? false,
            Database = body.Db,
            IsComplete = body.Complete ?? false,
        });
        return new(new FillResultResponse(reply), reply.Error);
    }
}
