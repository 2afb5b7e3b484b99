namespace TimeMachine.Api.Endpoints.Backups;

/// <summary>What a page has filled.</summary>
internal readonly struct FillResultResponse(FillReply reply)
{
    /// <summary>The number of jobs, schedules, routes or databases that were written.</summary>
    public int Filled => reply.FilledCount;

    /// <summary>The number of jobs in doubt among them.</summary>
    public int InDoubt => reply.InDoubtCount;

    /// <summary>The routes and schedules that were written. They are paused.</summary>
    public IEnumerable<PausedRecordResponse> Paused =>
        reply.Paused.Select(static record => new PausedRecordResponse(record.Database, record.Collection, record.Id));

    /// <summary>For a request without <c>data</c>: the groups that have a loss, as they were before it.</summary>
    public IEnumerable<GroupLossResponse> Losses => reply.Losses.Select(static loss => new GroupLossResponse(loss));
}

/// <summary>A route or a schedule.</summary>
/// <param name="Db">The database.</param>
/// <param name="Collection">The collection of a schedule. Absent for a route.</param>
/// <param name="Id">The id.</param>
internal sealed record PausedRecordResponse(string Db, string? Collection, string Id);
