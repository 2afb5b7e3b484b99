using System.Collections.Immutable;
using System.IO.Hashing;
using System.Runtime.InteropServices;

namespace TimeMachine.Core.Catalog;

/// <summary>A node's view of the API keys. A change and a lookup cost O(log n). One thread writes; any thread may read,
/// because each read uses one immutable copy.</summary>
public sealed class ApiKeyTable
{
    private static readonly Copy Empty = new(
        new NameIndex<ApiKey>(),
        ImmutableSortedDictionary.Create<string, ApiKey>(StringComparer.Ordinal),
        ImmutableSortedDictionary<(UInt128, UInt128), ApiKey>.Empty,
        ImmutableSortedSet<ApiKey>.Empty.WithComparer(Comparer<ApiKey>.Create(CompareExpiry)),
        MemoryBytes: 0,
        Digest: 0);

    private Copy _copy = Empty;

    /// <summary>The keys by name. The instance is replaced whenever a key is created or deleted.</summary>
    public NameIndex<ApiKey> ByName => _copy.ByName;

    /// <summary>The sum of <see cref="DigestOf"/> over all keys, modulo 2^64.</summary>
    public long Digest => _copy.Digest;

    /// <summary>The memory of the keys; see <see cref="CatalogMemory"/>.</summary>
    public long MemoryBytes => _copy.MemoryBytes;

    /// <summary>Returns a hash that also differs if a key with the same secret was restored.</summary>
    public static long DigestOf(ApiKey key) =>
        unchecked((long)XxHash3.HashToUInt64(key.Sha256.Span, key.Revision.Value ^ key.ExpiresAt.Value));

    /// <summary>Returns the key with this id, or null.</summary>
    public ApiKey? Find(string id) => _copy.ById.GetValueOrDefault(id);

    /// <summary>Returns the key with this SHA-256, or null.</summary>
    public ApiKey? FindByHash(ReadOnlySpan<byte> sha256) => _copy.ByHash.GetValueOrDefault(HalvesOf(sha256));

    /// <summary>Returns the keys that have expired by a time, the earliest first.</summary>
    public IEnumerable<ApiKey> ExpiredBy(UnixMs time)
    {
        foreach (var key in _copy.Expiring)
        {
            if (!key.IsExpired(time))
            {
                yield break;
            }

            yield return key;
        }
    }

    /// <summary>Adds a key.</summary>
    /// <exception cref="InvariantViolationException">A key with the same name exists.</exception>
    public void Add(ApiKey key)
    {
        var copy = _copy;
        Invariant.Require(!copy.ByName.ContainsKey(key.Name));
        _copy = new Copy(
            copy.ByName.SetItem(key.Name, key),
            copy.ById.SetItem(key.Id, key),
            copy.ByHash.SetItem(HalvesOf(key.Sha256.Span), key),
            key.ExpiresAt.Value > 0 ? copy.Expiring.Add(key) : copy.Expiring,
            copy.MemoryBytes + CatalogMemory.BytesOf(key),
            unchecked(copy.Digest + DigestOf(key)));
    }

    /// <summary>Removes a key.</summary>
    /// <exception cref="InvariantViolationException">There is no such key.</exception>
    public void Remove(ApiKey key)
    {
        var copy = _copy;
        Invariant.Require(copy.ByName.ContainsKey(key.Name));
        _copy = new Copy(
            copy.ByName.Remove(key.Name),
            copy.ById.Remove(key.Id),
            copy.ByHash.Remove(HalvesOf(key.Sha256.Span)),
            copy.Expiring.Remove(key),
            copy.MemoryBytes - CatalogMemory.BytesOf(key),
            unchecked(copy.Digest - DigestOf(key)));
    }

    internal void Follow(ApiKeyTable other) => _copy = other._copy;

    internal void Clear() => _copy = Empty;

    private static (UInt128, UInt128) HalvesOf(ReadOnlySpan<byte> sha256) =>
        (MemoryMarshal.Read<UInt128>(sha256), MemoryMarshal.Read<UInt128>(sha256[(ApiKeyLimits.HashBytes / 2)..]));

    private static int CompareExpiry(ApiKey one, ApiKey other) => one.ExpiresAt == other.ExpiresAt
        ? string.CompareOrdinal(one.Name, other.Name)
        : one.ExpiresAt.Value.CompareTo(other.ExpiresAt.Value);

    private sealed record Copy(
        NameIndex<ApiKey> ByName,
        ImmutableSortedDictionary<string, ApiKey> ById,
        ImmutableSortedDictionary<(UInt128, UInt128), ApiKey> ByHash,
        ImmutableSortedSet<ApiKey> Expiring,
        long MemoryBytes,
        long Digest);
}
