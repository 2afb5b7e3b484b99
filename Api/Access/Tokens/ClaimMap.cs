using System.Collections.Immutable;
using System.Text;

namespace TimeMachine.Api.Access.Tokens;

/// <summary>Reads the claims of a token by the settings of one issuer.</summary>
internal sealed class ClaimMap(SignInOptions options)
{
    /// <summary>A longer name is cut.</summary>
    private const int NameCodePointsMax = 128;

    /// <summary>The prefix of callers' names. The issuer's name comes before the first colon, so that no subject can
    /// imitate a caller of another issuer.</summary>
    private readonly string _prefix = options.Name.Length == 0 ? "oidc:" : $"oidc-{options.Name}:";

    private readonly (GrantOptions Grant, ImmutableArray<KeyScope> Scopes)[] _grants =
        [.. options.Grants.Select(static grant => (grant, Caller.ScopesOf(grant.Scopes)))];

    public bool HasIssuer(JsonElement claims) => options.IsIssuer(TextOf(Find(claims, "iss")));

    public bool HasAudience(JsonElement claims) => ValuesOf(claims, options.AudienceClaim).Any(options.IsAudience);

    /// <summary>Returns the caller of a verified token; null if it names no subject.</summary>
    public Caller? CallerOf(JsonElement claims)
    {
        string[] nameClaims = [options.NameClaim, "sub", "client_id"];
        var name = nameClaims.SelectMany(claim => ValuesOf(claims, claim)).FirstOrDefault(text => text.Length > 0);
        if (name is null)
        {
            return null;
        }

        var scopes = _grants.Where(entry => ValuesOf(claims, entry.Grant.Claim).Contains(entry.Grant.Value))
            .SelectMany(static entry => entry.Scopes).Distinct();
        return new Caller(_prefix + Printable(name), [.. scopes])
        {
            IsToken = true,
            HasOmittedGroups = ValuesOf(claims, "_claim_names.groups").Any()
                || Find(claims, "hasgroups").ValueKind == JsonValueKind.True,
            ExpiresAtMs = TimeMsOf(claims, "exp"),
        };
    }

    /// <summary>Returns a time in ms since 1970, or 0 if the claim is no number.</summary>
    public static long TimeMsOf(JsonElement claims, string claim) =>
        Find(claims, claim) is { ValueKind: JsonValueKind.Number } seconds ? (long)(1_000 * seconds.GetDouble()) : 0;

    private static IEnumerable<string> ValuesOf(JsonElement claims, string claim)
    {
        var found = Find(claims, claim);
        IEnumerable<JsonElement> items = found.ValueKind == JsonValueKind.Array ? found.EnumerateArray() : [found];
        var texts = items.Select(TextOf).OfType<string>();

        // Only these claims are lists with spaces. The name of a group may contain spaces.
        return claim is "scope" or "scp" ? texts.SelectMany(static text => text.Split(' ')) : texts;
    }

    private static string? TextOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => value.GetString(),
        JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => value.GetRawText(),
        _ => null,
    };

    /// <summary>Finds a claim by its path. A dot separates nested names, or is part of a name:
    /// <c>kubernetes.io.namespace</c> has both kinds.</summary>
    private static JsonElement Find(JsonElement parent, ReadOnlySpan<char> path)
    {
        if (parent.ValueKind != JsonValueKind.Object)
        {
            return default;
        }

        if (parent.TryGetProperty(path, out var found))
        {
            return found;
        }

        for (var i = 0; i < path.Length && found.ValueKind == JsonValueKind.Undefined; i++)
        {
            if (path[i] == '.' && parent.TryGetProperty(path[..i], out var child))
            {
                found = Find(child, path[(i + 1)..]);
            }
        }

        return found;
    }

    private static string Printable(string name) => string.Concat(name.EnumerateRunes().Take(NameCodePointsMax)
        .Select(static rune => Rune.IsControl(rune) ? Rune.ReplacementChar : rune));
}
