namespace TimeMachine.Core.Triggering;

/// <summary>Detects that passed requests do not hang, but wait in a queue of the recipient. More requests would then
/// only make it longer, so passing and scouts pause.</summary>
/// <remarks>A passed request that succeeds has waited, or belongs to a slow lane. In a queue, the durations grow, and
/// several requests wait at once. So the evidence is a <i>run</i>: passed requests in a row that were open together,
/// and took half as long again as the shortest recent one.
/// <para>Nothing is passed during the pause, so any run of requests that are as slow extends it.</para></remarks>
internal sealed class RecipientQueue
{
    private const int RunCountMin = 4;

    /// <summary>A request that takes less than this part of its timeout is no evidence.</summary>
    private const int TimeoutDivisor = 32;

    /// <summary>The pause lasts for this many timeouts after the last run.</summary>
    private const int PauseTimeoutCount = 3;

    private readonly RecentMinimum _fastestPassed = new(periodMs: 10_000);

    /// <summary>A request that takes longer than this counts towards a run, in ms.</summary>
    private long _slowMs;

    /// <summary>When the first request of the run was accepted.</summary>
    private MonoMs _runBeganAt;
    private int _runCount;

    /// <summary>The queue counts as empty from this time on, unless another request that has waited is accepted.
    /// </summary>
    private MonoMs _emptyAt;

    /// <summary>When passing and scouts resume.</summary>
    public MonoMs PausedUntil { get; private set; }

    public bool IsDetected(MonoMs now) => now < PausedUntil;

    /// <summary>Whether an accepted request was too quick to have been in the queue, while others still wait there. It
    /// then does not show that the recipient has room for more.</summary>
    public bool IsBypassed(int durationMs, int timeoutMs, MonoMs now) =>
        IsDetected(now) && now < _emptyAt && IsQuick(durationMs, timeoutMs);

    /// <summary>Records an accepted request, and returns whether it begins a pause.</summary>
    public bool NoteAccepted(int durationMs, int timeoutMs, bool isPassed, MonoMs now)
    {
        if (!IsQuick(durationMs, timeoutMs))
        {
            _emptyAt = now + (timeoutMs / 4);
        }

        var wasDetected = IsDetected(now);
        var isSlow = wasDetected ? durationMs > _slowMs : isPassed && NotePassed(durationMs, timeoutMs, now);
        if (isSlow)
        {
            ExtendRun(durationMs, timeoutMs, now);
        }

        return !wasDetected && IsDetected(now);
    }

    private static bool IsQuick(int durationMs, int timeoutMs) => durationMs <= timeoutMs / TimeoutDivisor;

    /// <summary>Returns whether a passed request counts towards the run. Otherwise, it ends the run.</summary>
    private bool NotePassed(int durationMs, int timeoutMs, MonoMs now)
    {
        if (!IsQuick(durationMs, timeoutMs))
        {
            _slowMs = _fastestPassed.Add(durationMs, now) * 3 / 2;
            if (durationMs > _slowMs)
            {
                return true;
            }
        }

        _runCount = 0;
        return false;
    }

    private void ExtendRun(int durationMs, int timeoutMs, MonoMs now)
    {
        var wasOpenWithFirst = _runCount > 0 && now - _runBeganAt < durationMs;
        if (!wasOpenWithFirst)
        {
            _runBeganAt = now;
            _runCount = 0;
        }

        _runCount++;
        if (_runCount >= RunCountMin)
        {
            PausedUntil = now + ((long)PauseTimeoutCount * timeoutMs);
        }
    }
}
