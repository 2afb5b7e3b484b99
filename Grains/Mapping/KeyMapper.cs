using CoreKey = TimeMachine.Core.Catalog.ApiKey;

namespace TimeMachine.Grains.Mapping;

/// <summary>Converts stored keys to the types of the contract.</summary>
internal static class KeyMapper
{
    /// <summary>Returns a key's record, without its hash.</summary>
    public static Interfaces.ApiKey RecordOf(CoreKey key) => new(key.Id, key.Name, [.. key.Scopes])
    {
        CreatedAtMs = key.CreatedAt.Value,
        ExpiresAtMs = key.ExpiresAt.Value > 0 ? key.ExpiresAt.Value : null,
    };

    public static Interfaces.StoredKey StoredOf(CoreKey key) => new(RecordOf(key), [.. key.Sha256.Span]);
}
