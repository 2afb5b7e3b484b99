using System.Collections.Immutable;
using System.Globalization;

namespace TimeMachine.Grains.Interfaces.Validation;

/// <summary>Validates API keys before they are created.</summary>
public static class KeyRules
{
    /// <summary>In a scope, this name stands for all databases.</summary>
    public const string EveryDatabase = "*";

    private const string Form = "must be read:DB, write:DB, work:DB or admin:DB, with a database's name or *, or "
        + "cluster:read or cluster:admin";

    /// <summary>Returns the error if a key is invalid; otherwise null.</summary>
    public static ErrorReply? Check(ApiKeySpec? key) => key is null
        ? InvalidField.Because("key", "is required")
        : NameRules.Check("name", key.Name)
            ?? CheckScopes(key.Scopes)
            ?? (key.ExpiresAtMs <= 0 ? InvalidField.Because("expires_at", "must be in the future") : null);

    private static ErrorReply? CheckScopes(ImmutableArray<string> scopes)
    {
        if (scopes.IsDefaultOrEmpty || scopes.Length > Limits.KeyScopesMax)
        {
            var limit = string.Create(CultureInfo.InvariantCulture, $"1 to {Limits.KeyScopesMax}");
            return InvalidField.Because("scopes", $"must have {limit} entries", limit);
        }

        return scopes.All(IsScope) ? null : InvalidField.Because("scopes", Form);
    }

    private static bool IsScope(string? scope) => scope?.Split(':', 2) switch
    {
        ["cluster", "read" or "admin"] => true,
        ["read" or "write" or "work" or "admin", var name] => NameRules.Check("scopes", name) is null,
        _ => false,
    };
}
