using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Triggering;

/// <summary>A position in due order. Jobs before it have been read; jobs at or after it are only on disk. A scan moves
/// it forward. A job that is left on disk before it moves it back, even during a scan.</summary>
internal sealed class ScanCursor(DuePosition position)
{
    /// <summary>A lost scan is repeated within this time, unless its route is blocked. It must exceed
    /// <see cref="TriggerOptions.BlockedRetryMs"/>.</summary>
    private const int RepeatWithinMs = 2_000;

    private DuePosition? _lowered;
    private DuePosition? _scanTo;
    private MonoMs _unansweredSince;
    private MonoMs? _lostAt;

    public DuePosition Position { get; private set; } = position;

    /// <summary>The scan in progress; 0 if there is none.</summary>
    public long ScanId { get; private set; }

    public MonoMs ScanSince { get; private set; }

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

    public void BeginScan(long id, UnixMs toExclusive, MonoMs now)
    {
        if (!IsWaiting(now))
        {
            _unansweredSince = now;
        }

        ScanId = id;
        ScanSince = now;
        _scanTo = new DuePosition(toExclusive, default);
        _lowered = null;
    }

    /// <summary>Abandons a lost scan without advancing the cursor, so the next scan repeats it.</summary>
    public void GiveUpScan(MonoMs now)
    {
        ScanId = 0;
        _scanTo = null;
        _lostAt = now;
    }

    /// <summary>Whether <see cref="Lower"/> was called since the scan began.</summary>
    public bool IsLowered => _lowered is not null;

    /// <summary>Ends a scan that has read everything before <paramref name="next"/>.</summary>
    public void EndScan(DuePosition next)
    {
        ScanId = 0;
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

    public static DuePosition Min(DuePosition left, DuePosition right) => Compare(left, right) <= 0 ? left : right;

    private bool IsWaiting(MonoMs now) => ScanId != 0 || (_lostAt is { } lostAt && now - lostAt <= RepeatWithinMs);
}
