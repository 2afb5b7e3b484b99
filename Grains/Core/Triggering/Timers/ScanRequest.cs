using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Triggering;

/// <summary>The range of rows that a scan reads.</summary>
public enum ScanKind : byte
{
    /// <summary>The due index: jobs in due order, excluding the backlogs.</summary>
    Due = 1,

    /// <summary>The backlog of one route.</summary>
    Backlog = 2,
}

/// <summary>A read of a led group's applied state. Its result goes to <see cref="TriggerEngine.OnScanned"/>.</summary>
/// <remarks>An engine never reuses an <paramref name="Id"/>. <paramref name="Route"/> applies only to backlog scans,
/// and <paramref name="ToExclusive"/> only to due scans.</remarks>
public readonly record struct ScanRequest(
    GroupId Group,
    long Id,
    ScanKind Kind,
    RouteKey Route,
    DuePosition From,
    UnixMs ToExclusive,
    int RowsMax)
{
    /// <summary>Runs the scan and adds the jobs that it finds to <paramref name="jobs"/>. It may run on any thread that
    /// may read the group's state.</summary>
    public ScanAnswer Run(JobStateMachine reader, List<DueJob> jobs)
    {
        if (Kind == ScanKind.Due)
        {
            var next = reader.ScanDue(From, ToExclusive, RowsMax, jobs, out var dueRows);
            return new ScanAnswer(Group, Id, reader.Applied, jobs, next, next.Due >= ToExclusive)
            {
                NumbersAhead = reader.NumbersAhead,
                RowCount = dueRows,
            };
        }

        var rest = reader.ScanBacklog(Route, From, RowsMax, jobs, out var backlogRows);
        return new ScanAnswer(Group, Id, reader.Applied, jobs, rest ?? ScanCursor.End, rest is null)
        {
            RowCount = backlogRows,
        };
    }
}

/// <summary>The result of the scan with the same <paramref name="Id"/>, at the applied index
/// <paramref name="AsOf"/>.</summary>
/// <remarks><paramref name="Jobs"/> has the waiting jobs in due order, and is read only during the call. Unless the
/// range is complete, the next scan continues at <paramref name="Next"/>.</remarks>
public readonly record struct ScanAnswer(
    GroupId Group,
    long Id,
    LogIndex AsOf,
    IReadOnlyList<DueJob> Jobs,
    DuePosition Next,
    bool IsComplete)
{
    /// <summary>See <see cref="JobStateMachine.NumbersAhead"/>.</summary>
    public long NumbersAhead { get; init; }

    /// <summary>The number of rows read, including rows of claimed jobs, which are not in <see cref="Jobs"/>.</summary>
    public int RowCount { get; init; }
}
