using TimeMachine.Core.Catalog;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Mapping;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>This node's copy of the stored API keys, in the form of the contract. Thread-safe.</summary>
internal sealed class TrustedKeys(TimeProvider time)
{
    private volatile KeyCopy? _keys;

    /// <summary>Takes the newest sample; null if the system group has never confirmed the keys.</summary>
    public void Update(KeyCopy? keys) => _keys = keys;

    /// <inheritdoc cref="Cluster.INode.ClusterTimeMs"/>
    public long? ClusterTimeMs => Trusted()?.NowMs;

    /// <inheritdoc cref="Cluster.INode.ReadKeys"/>
    public StoredKeys? Read() => Trusted() is var (table, nowMs)
        ? new StoredKeys { Keys = [.. table.ByName.Values.Select(KeyMapper.StoredOf)], NowMs = nowMs }
        : null;

    /// <inheritdoc cref="Cluster.INode.FindKey"/>
    public StoredKeys? Find(ReadOnlySpan<byte> sha256) => Trusted() is var (table, nowMs)
        ? new StoredKeys { Keys = table.FindByHash(sha256) is { } key ? [KeyMapper.StoredOf(key)] : [], NowMs = nowMs }
        : null;

    private (ApiKeyTable Table, long NowMs)? Trusted()
    {
        if (_keys is not { } copy)
        {
            return null;
        }

        var sinceMs = (long)time.GetElapsedTime(copy.SampledAt).TotalMilliseconds;
        return copy.AgeMs + sinceMs < ApiKeyLimits.TrustedMs ? (copy.Table, copy.ClusterTimeMs + sinceMs) : null;
    }
}
