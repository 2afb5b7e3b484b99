namespace TimeMachine.Core.Triggering;

/// <summary>A job in its route's queue. The lowest rank goes first.</summary>
internal readonly record struct QueuedJob(long Rank, long Order, int Id, int AttemptCount) : IComparable<QueuedJob>
{
    public MonoMs QueuedAt { get; private init; }

    public bool IsInLane { get; private init; }

    public bool IsOfFailingLane { get; private init; }

    /// <summary>The attempt of an inherited claim is not known to have failed, so it does not count. Each job of a
    /// failing lane counts as a retry.</summary>
    public static QueuedJob Of(in PendingJob job, int id)
    {
        var attemptCount = job.Supersedes == CommandNumber.None ? job.AttemptCount : job.AttemptCount - 1;
        return new(job.Rank, job.Order, id, job.IsOfFailingLane ? Math.Max(1, attemptCount) : attemptCount)
        {
            QueuedAt = job.QueuedAt,
            IsInLane = job.IsInLane,
            IsOfFailingLane = job.IsOfFailingLane,
        };
    }

    public int CompareTo(QueuedJob other)
    {
        var order = Rank.CompareTo(other.Rank);
        return order != 0 ? order : Order.CompareTo(other.Order);
    }
}

/// <summary>The queued jobs of one route, in one order. Untried jobs are kept apart from retries, so that they are
/// found without a search.</summary>
internal sealed class QueuedJobs
{
    private readonly SortedSet<QueuedJob> _untried = [];
    private readonly SortedSet<QueuedJob> _retries = [];

    public int Count => _untried.Count + _retries.Count;

    public bool HasUntried => _untried.Count > 0;

    public QueuedJob FirstUntried => _untried.Min;

    public QueuedJob LastUntried => _untried.Max;

    public QueuedJob Min =>
        _retries.Count == 0 || (HasUntried && _untried.Min.CompareTo(_retries.Min) < 0) ? _untried.Min : _retries.Min;

    public QueuedJob Max =>
        _retries.Count == 0 || (HasUntried && _untried.Max.CompareTo(_retries.Max) > 0) ? _untried.Max : _retries.Max;

    public void Add(QueuedJob job) => SetOf(job).Add(job);

    public void Remove(QueuedJob job) => SetOf(job).Remove(job);

    /// <summary>Returns the last of the retries with the fewest attempts. Visits all retries; there must be one.
    /// </summary>
    public QueuedJob FindLeastTried()
    {
        var least = _retries.Min;
        foreach (var job in _retries)
        {
            if (job.AttemptCount <= least.AttemptCount)
            {
                least = job;
            }
        }

        return least;
    }

    /// <summary>Lists all jobs from the last to the first.</summary>
    public IEnumerable<QueuedJob> Reverse()
    {
        using var retries = _retries.Reverse().GetEnumerator();
        var hasRetry = retries.MoveNext();
        foreach (var untried in _untried.Reverse())
        {
            while (hasRetry && retries.Current.CompareTo(untried) > 0)
            {
                yield return retries.Current;
                hasRetry = retries.MoveNext();
            }

            yield return untried;
        }

        while (hasRetry)
        {
            yield return retries.Current;
            hasRetry = retries.MoveNext();
        }
    }

    private SortedSet<QueuedJob> SetOf(QueuedJob job) => job.AttemptCount == 0 ? _untried : _retries;
}
