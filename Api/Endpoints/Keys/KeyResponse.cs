namespace TimeMachine.Api.Endpoints.Keys;

/// <summary>An API key, without the key itself.</summary>
/// <param name="Id" example="3f9c2a71d05be846">The id of the key.</param>
/// <param name="Name" example="checkout">The name of the key. The audit log shows it.</param>
/// <param name="Scopes" example="[&quot;write:shop&quot;]">What the key allows: <c>read:DB</c>, <c>write:DB</c>,
/// <c>work:DB</c> or <c>admin:DB</c>, where <c>DB</c> is a database or <c>*</c>, <c>cluster:read</c> and
/// <c>cluster:admin</c>. No scope includes another one, except that <c>admin:DB</c> includes <c>work:DB</c>.</param>
/// <param name="Source">Where the key is stored: in the cluster, or in the settings of the node.</param>
/// <param name="CreatedAt">When it was created, in milliseconds since 1970. Absent for keys in the settings.</param>
/// <param name="ExpiresAt">When the key expires, in milliseconds since 1970. Absent if it never expires.</param>
internal sealed record KeyResponse(
    string Id,
    string Name,
    [property: MaxLength(Limits.KeyScopesMax)] IEnumerable<string> Scopes,
    [property: AllowedValues("cluster", "settings")] string Source,
    long? CreatedAt,
    long? ExpiresAt)
{
    public static KeyResponse Of(ApiKey key) =>
        new(key.Id, key.Name, key.Scopes, "cluster", key.CreatedAtMs, key.ExpiresAtMs);
}

/// <summary>All keys.</summary>
/// <param name="Keys">The stored keys ordered by name, then those in the settings.</param>
internal sealed record KeysResponse(IEnumerable<KeyResponse> Keys);

/// <summary>The key is no longer accepted.</summary>
/// <param name="Status" example="ok">Always <c>ok</c>.</param>
/// <param name="Id" example="3f9c2a71d05be846">The id.</param>
internal sealed record KeyDeletionResponse(string Status, string Id);
