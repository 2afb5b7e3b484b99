using System.Collections.Immutable;
using System.Runtime.InteropServices;
using TimeMachine.Core.Routes;
using TimeMachine.Grains.Front;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Cluster;

internal sealed partial class NodeService
{
    private volatile KeyCopy? _keys;
    private volatile ConvertedKeys? _converted;

    public StoredKeys? ReadKeys()
    {
        if (_keys is not { } copy)
        {
            return null;
        }

        var sinceMs = (long)_time.GetElapsedTime(copy.SampledAt).TotalMilliseconds;
        return copy.AgeMs + sinceMs < ApiKeyLimits.TrustedMs
            ? new StoredKeys { Keys = Convert(copy.Table), NowMs = copy.ClusterTimeMs + sinceMs }
            : null;
    }

    private ImmutableArray<StoredKey> Convert(ApiKeyTable table)
    {
        var source = table.ByName;
        if (_converted is { } known && ReferenceEquals(known.Source, source))
        {
            return known.Keys;
        }

        var keys = source.Values.Select(key => new StoredKey(
            KeyForms.RecordOf(key), ImmutableCollectionsMarshal.AsImmutableArray(key.Sha256.ToArray())));
        var converted = new ConvertedKeys(source, [.. keys]);
        _converted = converted;
        return converted.Keys;
    }

    private sealed record ConvertedKeys(object Source, ImmutableArray<StoredKey> Keys);
}
