using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;

namespace TimeMachine.Core.Triggering;

/// <summary>The lanes of one route whose jobs the recipient has refused. Such a lane waits for the requested time, and
/// at least for a time that doubles with each refusal in a row.</summary>
/// <remarks>The refused job's own delay is not enough. A lane may have more places, and an at-most-once job frees its
/// place at once.</remarks>
internal sealed class LaneDelays(TriggerOptions options)
{
    /// <summary>If more lanes wait, a further refusal delays only its own job.</summary>
    private const int LanesMax = 4_096;

    private const int PruneEveryMs = 1_000;
    private readonly Dictionary<JobKey, LaneDelay> _lanes = [];
    private MonoMs _pruneAt;

    /// <summary>Returns how long the lane with a job's key still waits, in ms; 0 if it does not.</summary>
    public long WaitMsOf(JobKey job, MonoMs now) =>
        _lanes.Count > 0 && _lanes.TryGetValue(LaneRow.KeyOf(job), out var lane) ? Math.Max(0, lane.Until - now) : 0;

    /// <summary>Forgets old delays, and returns the memory of the others, for keys of a usual length.</summary>
    public long CountBytes(MonoMs now)
    {
        const int LaneBytes = 128;
        Prune(now);
        _lanes.TrimExcess(2 * _lanes.Count);
        return _lanes.Count == 0 ? 0 : _lanes.Capacity * LaneBytes;
    }

    /// <summary>Delays the lane of a refused job.</summary>
    public void Delay(JobKey job, long askedMs, MonoMs now)
    {
        Prune(now);
        var key = LaneRow.KeyOf(job);
        if (!_lanes.TryGetValue(key, out var lane) && _lanes.Count >= LanesMax)
        {
            return;
        }

        // The refusals of requests that were open together count as one.
        var delayMs = now < lane.Until
            ? lane.DelayMs
            : Math.Clamp(2 * lane.DelayMs, options.HoldMinMs, options.HoldMaxMs);
        var until = now + Math.Max(askedMs, delayMs);
        _lanes[key] = until > lane.Until ? new LaneDelay(until, delayMs, job.Hash) : lane with { DelayMs = delayMs };
    }

    /// <summary>Called for a retry that is due. If its own requested delay still lasts, a user has told it to run, and
    /// that ends the lane's delay.</summary>
    public void OnRetryDue(JobKey job, MonoMs now)
    {
        if (WaitMsOf(job, now) > options.HoldMaxMs && _lanes[LaneRow.KeyOf(job)].JobHash == job.Hash)
        {
            _lanes.Remove(LaneRow.KeyOf(job));
        }
    }

    /// <summary>Forgets the refusals of an accepted job's lane, unless the lane still waits.</summary>
    public void OnAccepted(JobKey job, MonoMs now)
    {
        if (_lanes.Count > 0 && WaitMsOf(job, now) == 0)
        {
            _lanes.Remove(LaneRow.KeyOf(job));
            Prune(now);
        }
    }

    /// <summary>Forgets the lanes that have not been refused again since their delay.</summary>
    private void Prune(MonoMs now)
    {
        if (now < _pruneAt)
        {
            return;
        }

        _pruneAt = now + PruneEveryMs;
        foreach (var (key, lane) in _lanes)
        {
            if (now - lane.Until >= options.HoldMaxMs)
            {
                _lanes.Remove(key);
            }
        }
    }

    /// <param name="Until">The end of the delay.</param>
    /// <param name="DelayMs">The time that doubles.</param>
    /// <param name="JobHash">The job whose refusal has set the end.</param>
    private readonly record struct LaneDelay(MonoMs Until, long DelayMs, ulong JobHash);
}
