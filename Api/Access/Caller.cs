using System.Collections.Immutable;

namespace TimeMachine.Api.Access;

/// <summary>The sender of a request: the name and the scopes of its key or token.</summary>
internal sealed record Caller(string Name, ImmutableArray<KeyScope> Scopes)
{
    /// <summary>The caller without a key, if anonymous requests are allowed.</summary>
    public static Caller Anybody { get; } = new("anonymous", ScopesOf(ApiKeyOptions.AllScopes));

    /// <summary>Whether the cluster generated and stores the key. Such a key cannot be guessed.</summary>
    public bool IsStored { get; private init; }

    /// <summary>Whether the caller has sent an issuer's token instead of a key.</summary>
    public bool IsToken { get; init; }

    /// <summary>Whether the token says that its issuer has left out the groups.</summary>
    public bool HasOmittedGroups { get; init; }

    /// <summary>When the key or token expires, in ms since 1970; null for never.</summary>
    public long? ExpiresAtMs { get; init; }

    /// <summary>The latest expiry of the keys that it creates or restores. A token sets none: it lasts for minutes, and
    /// all services would lose their keys soon after a restore.</summary>
    public long? KeysExpireAtMs => IsToken ? null : ExpiresAtMs;

    /// <summary>The name for a bulk operation. The name of a key in the settings may be unfit to store.</summary>
    public string? StarterName => this != Anybody && NameRules.Check("name", Name) is null ? Name : null;

    public static Caller Of(ApiKey key) => new(key.Name, ScopesOf(key.Scopes))
    {
        IsStored = true,
        ExpiresAtMs = key.ExpiresAtMs,
    };

    /// <summary>Parses scopes. An unknown scope, which a newer version may have stored, allows nothing.</summary>
    public static ImmutableArray<KeyScope> ScopesOf(IEnumerable<string> texts) =>
        [.. texts.Select(text => KeyScope.TryParse(text, out var scope) ? scope : default)];

    /// <summary>Returns the error for a scope that it lacks.</summary>
    public ErrorReply RefusalFor(KeyScope scope)
    {
        var cause = HasOmittedGroups ? " The issuer has left out its groups. Grant by roles instead." : "";
        return IsToken
            ? scope.ToRefusal() with { Message = $"No claim of the token gives the scope {scope}.{cause}" }
            : scope.ToRefusal();
    }

    public bool Allows(KeyScope scope)
    {
        foreach (var allowed in Scopes)
        {
            if (allowed.Includes(scope))
            {
                return true;
            }
        }

        return false;
    }
}
