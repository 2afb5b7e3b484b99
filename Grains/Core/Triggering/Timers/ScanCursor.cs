using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering.Due;

namespace TimeMachine.Core.Triggering;

/// <summary>A reader's position in due order. Jobs before it have been read; jobs at or after it are only on disk. A
/// scan moves it forward. A job that is left on disk before it moves it back, even during a scan. A lost scan does not
/// move it, so the reader's next scan repeats that one.</summary>
/// <param name="position">The first position to read.</param>
/// <param name="backlogOf">The route whose backlog is read; null for the due index.</param>
internal sealed class ScanCursor(DuePosition position, RouteKey? backlogOf = null)
{
    /// <summary>A lost scan is repeated within this time, unless its route is blocked. It must exceed
    /// <see cref="TriggerOptions.BlockedRetryMs"/>.</summary>
    private const int RepeatWithinMs = 2_000;

    private DuePosition? _lowered;
    private DuePosition? _scanTo;
    private MonoMs _unansweredSince;
    private MonoMs? _lostAt;

    /// <summary>The position after all jobs.</summary>
    public static DuePosition End => new(new UnixMs(long.MaxValue), default);

    public DuePosition Position { get; private set; } = position;

    public bool IsScanning => _scanTo is not null;

    /// <summary>How long the cursor has been waiting for an answer, including lost scans; 0 if it is not.</summary>
    public long UnansweredMs(MonoMs now) => IsWaiting(now) ? now - _unansweredSince : 0;

    /// <summary>Whether a position lies in the range that has been read or is being read. A running scan may have
    /// passed the position before the job was written, so the caller must keep such a job in memory.</summary>
    public bool Covers(UnixMs due, JobKey key) => Compare(new DuePosition(due, key), _scanTo ?? Position) < 0;

    /// <summary>Moves the cursor back, so that a position is read again.</summary>
    public void Lower(UnixMs due, JobKey key)
    {
        var place = new DuePosition(due, key);
        Position = Min(Position, place);
        _lowered = _lowered is { } before ? Min(before, place) : place;
    }

    public ScanRequest BeginScan(GroupId group, long id, UnixMs toExclusive, int rowsMax, MonoMs now)
    {
        Invariant.Require(!IsScanning);
        if (!IsWaiting(now))
        {
            _unansweredSince = now;
        }

        _scanTo = new DuePosition(toExclusive, default);
        _lowered = null;
        var kind = backlogOf is null ? ScanKind.Due : ScanKind.Backlog;
        return new ScanRequest(group, id, kind, backlogOf ?? default, Position, toExclusive, rowsMax);
    }

    public void GiveUpScan(MonoMs now)
    {
        _scanTo = null;
        _lostAt = now;
    }

    /// <summary>Passes the jobs of a scan to the reader while the memory has room, and moves past those jobs.</summary>
    /// <returns>False if the memory became full before the last job.</returns>
    public bool TakeJobs(in ScanAnswer answer, WaitingJobs waiting, Action<DueJob> take)
    {
        foreach (var job in answer.Jobs)
        {
            if (waiting.IsFull)
            {
                MoveTo(new DuePosition(job.Due, job.Key));
                return false;
            }

            take(job);
        }

        MoveTo(answer.Next);
        return true;
    }

    /// <summary>Ends the scan, if there is one. Everything before <paramref name="next"/> counts as read.</summary>
    public void MoveTo(DuePosition next)
    {
        _scanTo = null;
        _lostAt = null;
        Position = _lowered is { } lowered ? Min(lowered, next) : next;
        _lowered = null;
    }

    public static int Compare(DuePosition left, DuePosition right)
    {
        var order = left.Due.CompareTo(right.Due);
        return order != 0 ? order : left.Key.CompareTo(right.Key);
    }

    private static DuePosition Min(DuePosition left, DuePosition right) => Compare(left, right) <= 0 ? left : right;

    private bool IsWaiting(MonoMs now) => IsScanning || (_lostAt is { } lostAt && now - lostAt <= RepeatWithinMs);
}
