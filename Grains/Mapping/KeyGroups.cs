using System.Collections.Immutable;
using TimeMachine.Core.Catalog;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Mapping;

/// <summary>Finds the keys that a separate REST process must read again; see <see cref="StoredKeys.Digests"/>.
/// </summary>
/// <remarks>Digests need no log of deletions, and also fit a node that is behind, or a restored cluster.</remarks>
internal static class KeyGroups
{
    private const int Count = 256;

    /// <summary>Costs O(1) if nothing has changed. Without valid digests, it returns all keys.</summary>
    public static StoredKeys FindChanged(ApiKeyTable table, ImmutableArray<long> known)
    {
        var hasCopy = known is { IsDefault: false, Length: Count };
        if (hasCopy && known.Aggregate(static (sum, digest) => unchecked(sum + digest)) == table.Digest)
        {
            return new StoredKeys { Digests = known };
        }

        var keys = table.ByName;
        var digests = new long[Count];
        foreach (var key in keys.Values)
        {
            ref var digest = ref digests[GroupOf(key)];
            digest = unchecked(digest + ApiKeyTable.DigestOf(key));
        }

        var changed = keys.Values.Where(key => !hasCopy || known[GroupOf(key)] != digests[GroupOf(key)]);
        return new StoredKeys { Keys = [.. changed.Select(KeyMapper.StoredOf)], Digests = [.. digests] };
    }

    private static byte GroupOf(Core.Catalog.ApiKey key) => key.Sha256.Span[0];
}
