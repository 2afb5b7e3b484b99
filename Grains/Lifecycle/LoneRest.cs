using TimeMachine.Core.Catalog;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Metrics;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>The time in which an idle node that runs alone wakes no other thread for its samples. The node's thread
/// takes them in the turns that it runs anyway, and keeps readiness, keys and the node's gauges fresh. The rest ends
/// with a sample that needs logs or locks, because that thread must not wait for them.</summary>
internal sealed class LoneRest(
    NodeSample published, Readiness readiness, TrustedKeys keys, NodeMetrics metrics, TimeProvider time)
{
    /// <summary>Each resting loop runs at least this often.</summary>
    public static readonly TimeSpan TimeMax = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan SampleEvery = TimeSpan.FromMilliseconds(500);

    /// <summary>An idle node still takes a sample this often, so that its stored API keys stay trusted.</summary>
    private static readonly TimeSpan SampleAgeMax = TimeSpan.FromMilliseconds(ApiKeyLimits.TrustedMs / 2);

    private readonly long _begunAt = time.GetTimestamp();
    private long? _sampledAt;
    private long _sampledTurn;

    /// <summary>Notes that the node's thread responds, and returns whether a sample is due.</summary>
    public bool OnWake(long turnCount)
    {
        readiness.NoteTurn();
        var pause = turnCount != _sampledTurn || readiness.IsLeaving ? SampleEvery : SampleAgeMax;
        if (_sampledAt is { } sampledAt && time.GetElapsedTime(sampledAt) < pause)
        {
            return false;
        }

        _sampledTurn = turnCount;
        return true;
    }

    /// <summary>Returns whether the sample ends the rest. Otherwise it publishes it.</summary>
    public bool EndsWith(NodeSample sample)
    {
        if (!sample.Repeats(published) || !readiness.IsReady(out _) || time.GetElapsedTime(_begunAt) >= TimeMax)
        {
            return true;
        }

        _sampledAt = time.GetTimestamp();
        keys.Update(sample.Keys);
        metrics.Refresh(sample.Figures with { IsReady = true });
        return false;
    }
}
