using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>The stored keys with their hashes, for a process that checks keys.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.stored-keys")]
public sealed record StoredKeys : Reply
{
    /// <summary>All stored keys, or those of each group whose digest differs from the one that was sent.</summary>
    [Id(0)]
    public ImmutableArray<StoredKey> Keys { get; init; } = [];

    /// <summary>The cluster's current time, in ms since 1970. Use it to check whether a key has expired.</summary>
    [Id(1)]
    public long NowMs { get; init; }

    /// <summary>A digest for each of 256 groups of keys. The first byte of a key's hash is its group. It is empty below
    /// feature level 7, and default from an older node.</summary>
    [Id(2)]
    public ImmutableArray<long> Digests { get; init; } = [];
}
