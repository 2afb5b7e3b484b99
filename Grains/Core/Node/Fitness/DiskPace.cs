using System.Linq;

namespace TimeMachine.Core.Node;

/// <summary>Measures how long one disk takes for an operation, and decides when to probe it.</summary>
/// <remarks>Each round in which the disk is used gives one sample: its longest wait. An unused disk gives none, so a
/// pause between two slow operations does not clear the disk. It is probed only while it is suspected.</remarks>
internal sealed class DiskPace
{
    /// <summary>A wait of this length makes a job noticeably late.</summary>
    public const int SlowMs = 100;

    private const int RoundMs = 200;

    /// <summary>An operation counts once, so a short stall does not make a disk slow. From this age on, it counts in
    /// each round.</summary>
    private const int HangMs = 800;

    private const int SamplesMax = 10;

    /// <summary>The usual wait is the median of this many samples.</summary>
    private const int UsualCount = 5;

    private const int SamplesMin = (UsualCount / 2) + 1;

    /// <summary>A suspected disk is probed in each round for this time, and then at this interval.</summary>
    private const int ProbeMs = 1_000;

    private const int ExpiryMs = 2 * ProbeMs;

    /// <summary>Oldest first.</summary>
    private readonly List<long> _samples = [];

    private MonoMs _sampledAt;
    private long _longestSampleMs;
    private long? _endedMs;
    private long? _openMs;
    private bool _isOpenSampled;
    private MonoMs? _suspectedSince;
    private MonoMs _suspectedUntil;

    /// <summary>The wait that most of the latest samples have reached; 0 if they are too few, or all quick.</summary>
    public long UsualMs { get; private set; }

    /// <summary>The longest recent wait, including an open one; null if too few samples show that the disk is quick.
    /// </summary>
    public long? LongestMs
    {
        get
        {
            var longestMs = Math.Max(_longestSampleMs, Math.Max(_endedMs ?? 0, _openMs ?? 0));
            return _samples.Count >= SamplesMin || longestMs >= SlowMs ? longestMs : null;
        }
    }

    public bool IsSlow => UsualMs >= SlowMs;

    /// <summary>Whether the disk is slow, and shows no sign of a recovery.</summary>
    public bool IsStillSlow => IsSlow && IsLatestSlow;

    public bool IsSuspected => _suspectedSince is not null;

    private bool IsLatestSlow => _samples is [.., >= SlowMs];

    /// <summary>Starts or prolongs the probes.</summary>
    public void Suspect(MonoMs now)
    {
        _suspectedSince ??= now;
        _suspectedUntil = now + ProbeMs;
    }

    public void OnEnded(long waitedMs)
    {
        if (_isOpenSampled)
        {
            _isOpenSampled = false;
            _samples[^1] = Math.Max(_samples[^1], waitedMs);
            Summarize();
            return;
        }

        _endedMs = Math.Max(_endedMs ?? 0, waitedMs);
    }

    /// <param name="openMs">The age of the open operation; null if there is none.</param>
    /// <param name="now">The monotonic time.</param>
    public void Advance(long? openMs, MonoMs now)
    {
        _openMs = openMs;
        var isTurningSlow = !IsLatestSlow && (openMs >= SlowMs || _endedMs >= SlowMs);
        if (isTurningSlow || now - _sampledAt >= RoundMs)
        {
            EndRound(now);
        }

        if (LongestMs >= SlowMs)
        {
            Suspect(now);
        }
        else if (now >= _suspectedUntil)
        {
            _suspectedSince = null;
        }
    }

    /// <summary>Returns whether the disk is suspected, and its own work gives too few samples.</summary>
    public bool NeedsProbe(MonoMs now)
    {
        if (_suspectedSince is not { } since || _openMs is not null || _endedMs is not null)
        {
            return false;
        }

        var isRecovering = _longestSampleMs >= SlowMs && !IsLatestSlow;
        return isRecovering || now - since < ProbeMs || now - _sampledAt >= ProbeMs;
    }

    private void EndRound(MonoMs now)
    {
        if (_samples.Count > 0 && now - _sampledAt > ExpiryMs)
        {
            _samples.Clear();
            _isOpenSampled = false;
            Summarize();
        }

        var isOpenLong = _openMs >= (_isOpenSampled ? HangMs : SlowMs);
        if (!isOpenLong && _endedMs is null)
        {
            return;
        }

        if (_samples.Count == SamplesMax)
        {
            _samples.RemoveAt(0);
        }

        _samples.Add(Math.Max(_endedMs ?? 0, isOpenLong ? _openMs!.Value : 0));
        _sampledAt = now;
        _endedMs = null;
        _isOpenSampled = isOpenLong;
        Summarize();
    }

    private void Summarize()
    {
        _longestSampleMs = _samples.Count > 0 ? _samples.Max() : 0;
        UsualMs = _longestSampleMs < SlowMs
            ? 0
            : _samples.TakeLast(UsualCount).OrderDescending().ElementAtOrDefault(SamplesMin - 1);
    }
}
