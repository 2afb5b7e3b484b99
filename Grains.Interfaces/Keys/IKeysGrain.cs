using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>The stored API keys of the REST interface; see <see cref="JobsExtensions.Keys"/>.</summary>
[Alias("timemachine.api-keys")]
public interface IKeysGrain : IGrainWithIntegerKey
{
    /// <summary>Creates a key. Returns when every node accepts it.</summary>
    [ResponseTimeout("00:00:25")]
    [Alias("create")]
    public Task<ApiKeyReply> CreateAsync(ApiKeySpec key);

    /// <summary>Reads a key's record.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("get")]
    public Task<ApiKeyReply> GetAsync(string id);

    /// <summary>Reads the records of all keys.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("list")]
    public Task<ApiKeyPage> ListAsync();

    /// <summary>Deletes a key. Returns when no node accepts it any more.</summary>
    [ResponseTimeout("00:00:25")]
    [Alias("delete")]
    public Task<ApiKeyReply> DeleteAsync(string id);

    /// <summary>Reads all keys with their hashes, for a process that checks keys.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("hashes")]
    public Task<StoredKeys> ReadHashesAsync();

    /// <summary>Like <see cref="ReadHashesAsync"/>, but reads only the groups of keys that have changed.</summary>
    /// <param name="digests">The <see cref="StoredKeys.Digests"/> of the last reply.</param>
    [ResponseTimeout("00:00:10")]
    [Alias("changed-hashes")]
    public Task<StoredKeys> ReadChangedHashesAsync(ImmutableArray<long> digests);
}
