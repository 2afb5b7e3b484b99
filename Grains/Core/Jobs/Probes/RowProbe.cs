using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs;

/// <summary>Asks whether reads would wait for the disk, and collects the loads that would prevent it.</summary>
/// <remarks>Outside <see cref="Begin"/> and <see cref="End"/>, every read counts as ready. A command is never applied
/// between them, so its result cannot depend on the cache.</remarks>
internal sealed class RowProbe(IRowStore store)
{
    private readonly List<Action> _loads = [];
    private IRowCache? _cache;

    public bool IsActive => _cache is not null;

    public int MissCount => _loads.Count;

    /// <summary>Whether the work must stop, and be repeated after the loads.</summary>
    public bool HasMissed => _loads.Count > 0;

    public void Begin() => _cache = store.Cache;

    /// <summary>Returns the loads. They may run on any thread, and in any order.</summary>
    public Action[] End()
    {
        var loads = _loads.ToArray();
        _loads.Clear();
        _cache = null;
        return loads;
    }

    public bool Has(ReadOnlySpan<byte> key) => Has(key, out _);

    /// <summary><paramref name="exists"/> is false if it is unknown.</summary>
    public bool Has(ReadOnlySpan<byte> key, out bool exists)
    {
        exists = false;
        return _cache is null || _cache.Has(key, out exists) || Miss(_cache, key.ToArray(), follow: null);
    }

    /// <summary>Like <see cref="Has(ReadOnlySpan{byte})"/>, for a row that leads to another.</summary>
    /// <param name="key">The row's key.</param>
    /// <param name="value">Empty if the row does not exist, or is unknown.</param>
    /// <param name="follow">Runs in the background with the key and the loaded value. It returns another key to load,
    /// or null.</param>
    public bool TryPeek(
        ReadOnlySpan<byte> key,
        out ReadOnlyMemory<byte> value,
        Func<byte[], ReadOnlyMemory<byte>, byte[]?>? follow = null)
    {
        value = default;
        return _cache is null || _cache.TryPeek(key, out value) || Miss(_cache, key.ToArray(), follow);
    }

    public bool HasPage(byte[] from, byte[] toExclusive, int rowsMax)
    {
        if (_cache is not { } cache || cache.HasPage(from, toExclusive, rowsMax))
        {
            return true;
        }

        _loads.Add(() => cache.LoadPage(from, toExclusive, rowsMax));
        return false;
    }

    private bool Miss(IRowCache cache, byte[] key, Func<byte[], ReadOnlyMemory<byte>, byte[]?>? follow)
    {
        _loads.Add(() =>
        {
            var value = cache.Load(key);
            if (follow?.Invoke(key, value) is { } next)
            {
                cache.Load(next);
            }
        });
        return false;
    }
}
