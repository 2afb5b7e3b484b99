namespace TimeMachine.Api.Endpoints.Keys;

/// <summary>A new API key.</summary>
internal readonly struct CreatedKeyResponse(ApiKey key, string secret)
{
    /// <summary>The id of the key.</summary>
    /// <example>3f9c2a71d05be846</example>
    public string Id => key.Id;

    /// <summary>The name of the key. The audit log shows it.</summary>
    /// <example>checkout</example>
    public string Name => key.Name;

    /// <summary>What the key allows: <c>read:DB</c>, <c>write:DB</c>, <c>work:DB</c> or <c>admin:DB</c>, where
    /// <c>DB</c> is a database or <c>*</c>, <c>cluster:read</c> and <c>cluster:admin</c>. No scope includes another
    /// one, except that <c>admin:DB</c> includes <c>work:DB</c>.</summary>
    /// <example>["write:shop"]</example>
    [MaxLength(Limits.KeyScopesMax)]
    public IEnumerable<string> Scopes => key.Scopes;

    /// <summary>Where the key is stored: in the cluster, or in the settings of the node.</summary>
    [AllowedValues("cluster", "settings")]
    public string Source { get; } = "cluster";

    /// <summary>When it was created, in milliseconds since 1970.</summary>
    /// <example>1893456000000</example>
    public long CreatedAt => key.CreatedAtMs;

    /// <summary>When the key expires, in milliseconds since 1970. Absent if it never expires.</summary>
    public long? ExpiresAt => key.ExpiresAtMs;

    /// <summary>The key. Send it as <c>Authorization: Bearer KEY</c>. It is never shown again.</summary>
    public string Key => secret;
}
