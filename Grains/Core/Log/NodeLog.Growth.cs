namespace TimeMachine.Core.Log;

// A log may begin with small slots, and a reserve that is smaller in proportion. When it needs more, the caller extends
// the files of all slots with zeros, and only then does the log use the new size. So all slots keep one size, and a
// segment's header never states more than its file has. The current segment keeps the size that its header states.
// Growing and allocating a slot exclude each other, or the new slot could miss the growth.
public sealed partial class NodeLog
{
    /// <summary>Live entries that fill more slots show a load for which small slots are too slow.</summary>
    private const int LiveSlotsMax = 4;

    /// <summary>How many segments are kept for a repair. Each step of the growth extends all of them.</summary>
    private const int DamagedSegmentsMax = 8;

    private readonly LogOptions _fullOptions;
    private int _refusedPayloadBytes;
    private int? _growingTo;
    private MonoMs? _growthFailedAt;

    /// <summary>The number of unfinished jobs. The reserve grows with it, up to its configured size.</summary>
    public long JobCount { get; set; }

    private bool IsSmall => _options.SegmentBytes < _fullOptions.SegmentBytes;

    private bool IsGrowthDue => IsSmall && !IsEnough(_options);

    private bool LacksRoomToGrow => _growthFailedAt is not null && IsGrowthDue;

    // A repair can correct a flipped bit until its segment is recycled, and a small log would do that at once.
    private bool KeepsDamage =>
        IsSmall
        && _hasSeenDamage
        && _segments.Count <= DamagedSegmentsMax
        && _ordered.Exists(static log => log.IsDamaged);

    // On a disk without room to grow, a small slot may still fit.
    private bool IsGrowthNext => _growingTo is not null || (_growthFailedAt is null && IsGrowthDue);

    /// <summary>Returns whether an entry fits into a segment. If it does not, the log grows.</summary>
    public bool TryFit(int payloadBytes)
    {
        var isTooLarge = IsSmall && payloadBytes > _options.PayloadBytesMax;
        if (isTooLarge)
        {
            _refusedPayloadBytes = Math.Max(_refusedPayloadBytes, payloadBytes);
        }

        return !isTooLarge;
    }

    /// <summary>Returns the size to which all slots must be extended, which another thread may do while batches are
    /// written. Report it with <see cref="OnGrown"/>.</summary>
    public bool TryTakeGrowth(MonoMs now, out int segmentBytes)
    {
        segmentBytes = _options.SegmentBytes;
        var isTooSoon = _growthFailedAt is { } failedAt && now - failedAt < _options.PrepareRetryMs;
        if (isTooSoon || _growingTo is not null)
        {
            return false;
        }

        if (_growthFailedAt is not null)
        {
            // The sender of a large entry may have given up, so that entry blocks new work for only one pause.
            _refusedPayloadBytes = 0;
        }

        if (!IsGrowthDue)
        {
            _growthFailedAt = null;
            return false;
        }

        if (_slots.Preparing >= 0)
        {
            return false;
        }

        while (segmentBytes < _fullOptions.SegmentBytes && !IsEnough(_fullOptions.WithSegmentBytes(segmentBytes)))
        {
            segmentBytes = _fullOptions.NextSegmentBytes(segmentBytes);
        }

        _growingTo = segmentBytes;
        return true;
    }

    /// <summary>Reports that all slots have the new size on disk, or that the disk had no room for that.</summary>
    /// <exception cref="InvariantViolationException">No growth was requested.</exception>
    public void OnGrown(bool succeeded, MonoMs now)
    {
        Invariant.Require(_growingTo is not null);
        if (succeeded)
        {
            _options = _fullOptions.WithSegmentBytes(_growingTo.Value);
        }

        _growthFailedAt = succeeded ? null : now;
        _growingTo = null;
    }

    // During the start, all entries appear to be live.
    private bool IsEnough(LogOptions small) =>
        small.GrowsWithLoad
        && _refusedPayloadBytes <= small.PayloadBytesMax
        && JobCount * small.ReserveBytesPerJob <= small.ReserveBytes
        && (!_isRunning || TotalLagBytes <= (long)LiveSlotsMax * small.SegmentBytes);
}
