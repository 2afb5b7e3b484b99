namespace TimeMachine.Core.Triggering;

/// <summary>Keeps the failing jobs of a route from delaying its healthy ones, for webhooks and pulls alike.</summary>
/// <remarks>Jobs go oldest first, so a thousand bad jobs would all be tried before a new one. After a few failures, the
/// newest untried job therefore takes turns with the oldest job, until an oldest job is accepted again.
/// <para>A held route cannot know whether its jobs or its recipient are at fault. Only an untried job can show the
/// difference, so these jobs probe on a separate timer, one at a time.</para></remarks>
internal sealed class Overtaking(TriggerOptions options)
{
    /// <summary>Fewer failures leave the order of the jobs as it is.</summary>
    private const int FailuresMin = 3;

    /// <summary>After this many costly probes in a row, the recipient is probably down.</summary>
    private const int CostlyProbesMax = 30;

    private int _failedCount;
    private int _costlyCount;
    private int _probeCount;

    public bool IsOn => _failedCount >= FailuresMin;

    /// <summary>Whether the last admitted job was the oldest one.</summary>
    public bool HasTurn { get; private set; } = true;

    /// <summary>Changes with each probe that does not overtake; see <see cref="JobChoice.FindFirst"/>.</summary>
    public bool PrefersFewAttempts { get; private set; }

    /// <summary>The number of overtaking jobs that hold a claim.</summary>
    public int OpenCount { get; private set; }

    /// <summary>Whether one of them is a probe.</summary>
    public bool IsProbing => _probeCount > 0;

    /// <summary>The earliest time of the next probe.</summary>
    public MonoMs ProbeAt { get; private set; }

    public void OnBegun(bool isOvertaking, bool isProbe, MonoMs now)
    {
        HasTurn = !isOvertaking;
        if (isOvertaking)
        {
            OpenCount++;
        }

        if (isProbe && isOvertaking)
        {
            _probeCount++;
            ProbeAt = now + options.UntriedProbeMs;
        }
        else if (isProbe)
        {
            PrefersFewAttempts = !PrefersFewAttempts;
        }
    }

    /// <summary>Called when the claim of an overtaking job has ended.</summary>
    public void OnEnded(bool isProbe)
    {
        OpenCount--;
        _probeCount -= isProbe ? 1 : 0;
    }

    /// <summary>Called for an accepted job. <paramref name="isOldest"/> means that it has not overtaken, and is not
    /// from before the present hold.</summary>
    public void OnAccepted(bool isOldest)
    {
        _costlyCount = 0;
        ProbeAt = default;
        if (isOldest)
        {
            _failedCount = 0;
        }
    }

    /// <summary>Called when a recipient or worker has seen a job, and has not accepted it.</summary>
    public void OnFailed() => _failedCount = Math.Min(_failedCount + 1, FailuresMin);

    /// <summary>Called when a probe has ended an at-most-once job, or was refused in a lane.</summary>
    public void OnCostlyProbe(MonoMs now)
    {
        _costlyCount = Math.Min(_costlyCount + 1, CostlyProbesMax);
        if (_costlyCount == CostlyProbesMax)
        {
            SlowDown(now);
        }
    }

    /// <summary>Called when a probe suggests that the recipient is down.</summary>
    public void SlowDown(MonoMs now) => ProbeAt = now + options.HoldMaxMs;
}
