using System.Collections.Immutable;

namespace TimeMachine.Api.Access;

/// <summary>The sender of a request: the name and the scopes of its key.</summary>
internal sealed record Caller(string Name, ImmutableArray<KeyScope> Scopes)
{
    /// <summary>The caller without a key, if anonymous requests are allowed.</summary>
    public static Caller Anybody { get; } = new("anonymous", ScopesOf(ApiKeyOptions.AllScopes));

    /// <summary>Whether the cluster generated and stores the key. Such a key cannot be guessed.</summary>
    public bool IsStored { get; private init; }

    /// <summary>When the key expires, in ms since 1970; null for never.</summary>
    public long? ExpiresAtMs { get; private init; }

    public static Caller Of(ApiKey key) => new(key.Name, ScopesOf(key.Scopes))
    {
        IsStored = true,
        ExpiresAtMs = key.ExpiresAtMs,
    };

    /// <summary>Parses scopes. An unknown scope, which a newer version may have stored, allows nothing.</summary>
    public static ImmutableArray<KeyScope> ScopesOf(IEnumerable<string> texts) =>
        [.. texts.Select(text => KeyScope.TryParse(text, out var scope) ? scope : default)];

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
