namespace TimeMachine.Api.Endpoints.Backups;

/// <summary>What a page has filled.</summary>
internal readonly struct FillResultResponse(FillReply reply)
{
    /// <summary>The number of jobs, schedules, routes or databases that were written.</summary>
    public int Filled => reply.FilledCount;

    /// <summary>The number of jobs in doubt among them.</summary>
    public int InDoubt => reply.InDoubtCount;

    /// <summary>The routes and schedules that were written paused, although they were active in the backup.</summary>
    public IEnumerable<PausedRecordResponse> Paused => reply.Paused.Select(PausedRecordResponse.Of);

    /// <summary>The existing routes and schedules that have got the pause of the backup, because they were created
    /// again without it. Absent if there are none.</summary>
    public IEnumerable<PausedRecordResponse>? PausedAgain =>
        reply.PausedAgain.Count > 0 ? reply.PausedAgain.Select(PausedRecordResponse.Of) : null;

    /// <summary>For a request without <c>data</c>: the groups that have a loss, as they were before it.</summary>
    public IEnumerable<GroupLossResponse> Losses => reply.Losses.Select(static loss => new GroupLossResponse(loss));
}

/// <summary>A route, a schedule or a lane.</summary>
/// <param name="Db">The database.</param>
/// <param name="Collection">The collection of a schedule or a lane. Absent for a route.</param>
/// <param name="Id">The id.</param>
internal sealed record PausedRecordResponse(string Db, string? Collection, string Id)
{
    public static PausedRecordResponse Of(PausedRecord record) => new(record.Database, record.Collection, record.Id);
}
