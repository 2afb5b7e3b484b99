namespace TimeMachine.Api.Endpoints.Backups;

/// <summary>The result.</summary>
internal readonly struct RestoreResultResponse(RestoreReply reply)
{
    /// <summary>The number of records that were written.</summary>
    public int Restored => reply.RestoredCount;

    /// <summary>The number of records that existed already or were too old.</summary>
    public int Skipped => reply.SkippedCount;

    /// <summary>The number of jobs in doubt among the written ones. Absent if there are none.</summary>
    public int? InDoubt => reply.InDoubtCount > 0 ? reply.InDoubtCount : null;

    /// <summary>The routes of the page that were paused in the backup. Absent if there are none.</summary>
    public IEnumerable<RouteNameResponse>? PausedRoutes =>
        reply.PausedRoutes?.Select(static route => new RouteNameResponse(route.Database, route.Id));

    /// <summary>The routes and schedules that were written paused, although they were active in the backup. Absent if
    /// there are none.</summary>
    public IEnumerable<PausedRecordResponse>? Paused => reply.Paused?.Select(PausedRecordResponse.Of);

    /// <summary>The existing routes and schedules that have got the pause of the backup, because they were created
    /// again without it. Absent if there are none.</summary>
    public IEnumerable<PausedRecordResponse>? PausedAgain => reply.PausedAgain?.Select(PausedRecordResponse.Of);

    /// <summary>The other existing routes and schedules that differ from the backup. Absent if there are none.
    /// </summary>
    public IEnumerable<PausedRecordResponse>? Different => reply.Different?.Select(PausedRecordResponse.Of);

    /// <summary>In a cluster that is in use: the lanes that have got the limits of the backup. Absent if there are
    /// none.</summary>
    public IEnumerable<PausedRecordResponse>? RestoredLanes => reply.RestoredLanes?.Select(PausedRecordResponse.Of);

    /// <summary>The existing lanes whose limits differ from the backup, and stay. Absent if there are none.</summary>
    public IEnumerable<PausedRecordResponse>? DifferentLanes => reply.DifferentLanes?.Select(PausedRecordResponse.Of);

    /// <summary>For a request without <c>data</c>: the offset of the last change of the routes, databases and keys.
    /// Absent if there was none, or if it has created a key.</summary>
    public long? ChangedOffset => reply.ChangedOffset > 0 ? reply.ChangedOffset : null;
}
