using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;

namespace TimeMachine.Core.Triggering;

/// <summary>The lanes of one route whose last request has failed or hangs. Their untried jobs are likely to do the
/// same, so they wait like retries.</summary>
internal sealed class FailingLanes(TriggerOptions options)
{
    /// <summary>Further lanes count as failing only while they retry a job.</summary>
    private const int LanesMax = 4_096;

    private const int PruneEveryMs = 1_000;

    /// <summary>The time of each lane's last failure, by the hash of its key. The key may be personal data.</summary>
    private readonly Dictionary<ulong, MonoMs> _failedAt = [];
    private MonoMs _pruneAt;

    /// <summary>Forgets old failures, and returns the memory of the others.</summary>
    public long CountBytes(MonoMs now)
    {
        const int LaneBytes = 32;
        Prune(now);
        _failedAt.TrimExcess(2 * _failedAt.Count);
        return _failedAt.Count == 0 ? 0 : _failedAt.Capacity * LaneBytes;
    }

    public bool Contains(JobKey job, MonoMs now) =>
        _failedAt.Count > 0 && _failedAt.TryGetValue(HashOf(job), out var at) && now - at < options.ProvenForMs;

    public void Add(JobKey job, MonoMs now)
    {
        Prune(now);
        var lane = HashOf(job);
        if (_failedAt.Count < LanesMax || _failedAt.ContainsKey(lane))
        {
            _failedAt[lane] = now;
        }
    }

    public void Remove(JobKey job, MonoMs now)
    {
        if (_failedAt.Count > 0)
        {
            _failedAt.Remove(HashOf(job));
            Prune(now);
        }
    }

    private static ulong HashOf(JobKey job) => LaneRow.KeyOf(job).Hash;

    private void Prune(MonoMs now)
    {
        if (now < _pruneAt)
        {
            return;
        }

        _pruneAt = now + PruneEveryMs;
        foreach (var (lane, at) in _failedAt)
        {
            if (now - at >= options.ProvenForMs)
            {
                _failedAt.Remove(lane);
            }
        }
    }
}
