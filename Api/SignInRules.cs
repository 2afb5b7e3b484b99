using System.Net;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.WebUtilities;

namespace TimeMachine.Api;

/// <summary>Finds mistakes in the settings of the issuers.</summary>
internal static partial class SignInRules
{
    private const int FurtherIssuersMax = 8;
    private const int GrantsMax = 1_000;
    private const string PlainHttp = "HTTP is allowed only on loopback.";

    /// <summary>Returns the first problem, which begins with its key in the section Api; null if there is none.
    /// </summary>
    public static string? FindProblem(ApiOptions options)
    {
        if (options.AllowAnonymous && options.EnabledIssuers.Any())
        {
            return "AllowAnonymous allows everything without a sign-in. Remove it or the issuer.";
        }

        if (IsUsed(options.SignIn) && FindOwnProblem(options.SignIn) is { } ofSignIn)
        {
            return $"SignIn:{ofSignIn}";
        }

        foreach (var (index, entry) in options.Issuers.Index())
        {
            SignInOptions[] earlier = [options.SignIn, .. options.Issuers.Take(index)];
            if ((FindOwnProblem(entry) ?? FindConflict(entry, earlier)) is { } problem)
            {
                return $"Issuers:{index}:{problem}";
            }
        }

        return options.Issuers.Count > FurtherIssuersMax ? $"Issuers has more than {FurtherIssuersMax} entries." : null;
    }

    private static bool IsUsed(SignInOptions entry) => entry.IsEnabled || entry.NamesKeys || entry.Grants.Count > 0
        || entry is not { Name: "", Audience: "", ClientId: "", DocumentUrl: "", TokenFile: "" };

    private static string? FindConflict(SignInOptions entry, SignInOptions[] earlier) => entry switch
    {
        { Name: "" } => "Name is empty. The audit log needs it to tell the callers of the issuers apart.",
        not { ClientId: "", RequestParameters: "", SignOutParameters: "", LoginPort: 0 } =>
            "ClientId and the other settings of the console and tm belong in Api:SignIn. People sign in only there.",
        _ when earlier.Any(other => other.Name == entry.Name) => $"Name '{entry.Name}' is used twice.",
        _ when earlier.Any(other => AcceptSameTokens(other, entry)) =>
            "Issuer and Audience are those of an earlier entry. Merge the grants, or choose another audience.",
        _ => null,
    };

    private static bool AcceptSameTokens(SignInOptions first, SignInOptions second) => first.IsIssuer(second.Issuer)
        && first.IsAudience(second.Audience) && first.AudienceClaim == second.AudienceClaim;

    private static string? FindOwnProblem(SignInOptions entry) =>
        FindNameProblem(entry) ?? FindSourceProblem(entry) ?? FindClientProblem(entry) ?? FindGrantProblem(entry);

    private static string? FindNameProblem(SignInOptions entry) => entry switch
    {
        { IsEnabled: false } => "Issuer is empty, but other settings of its section are given.",
        _ when !HasValidIssuer(entry) => $"Issuer must be an address like https://login.example/company. {PlainHttp}",
        _ when entry.Issuer.Contains("/.well-known/", StringComparison.Ordinal) =>
            "Issuer must end before /.well-known/.",
        _ when string.IsNullOrWhiteSpace(entry.Audience) =>
            "Audience is empty. Without it, the tokens of any other application would be accepted.",
        _ when entry.Audience != entry.Audience.Trim() => "Audience begins or ends with a space.",
        _ when string.IsNullOrWhiteSpace(entry.AudienceClaim) => "AudienceClaim is empty. Most issuers use aud.",
        _ when !ShortName().IsMatch(entry.Name) => "Name must have up to 32 lower-case letters, digits and hyphens.",
        _ => null,
    };

    /// <summary>The issuer must be a URL only if requests are sent to it. Kubernetes allows any text.</summary>
    private static bool HasValidIssuer(SignInOptions entry) =>
        (SignInOptions.IsProtected(entry.Issuer) || entry is { NamesKeys: true, ClientId: "" })
        && !entry.Issuer.Any(static letter => letter is '?' or '#' or '@' or <= ' ');

    private static string? FindSourceProblem(SignInOptions entry) => entry switch
    {
        { KeysFile: not "", KeysUrl: not "" } => "KeysFile conflicts with KeysUrl. Remove one.",
        _ => FindAddressProblem(nameof(entry.DocumentUrl), entry.DocumentUrl)
            ?? FindAddressProblem(nameof(entry.KeysUrl), entry.KeysUrl)
            ?? FindFileProblem(nameof(entry.KeysFile), entry.KeysFile)
            ?? FindFileProblem(nameof(entry.AuthorityFile), entry.AuthorityFile)
            ?? FindFileProblem(nameof(entry.TokenFile), entry.TokenFile),
    };

    private static string? FindAddressProblem(string key, string address) =>
        address.Length == 0 || (SignInOptions.IsProtected(address) && new Uri(address).UserInfo.Length == 0)
            ? null
            : $"{key} must be an HTTPS address without a password. {PlainHttp}";

    private static string? FindFileProblem(string key, string path) => path switch
    {
        _ when path.Length == 0 || File.Exists(path) => null,
        ['{', ..] or ['e', 'y', 'J', ..] => $"{key} must be the path of a file, not its content.",
        _ => $"{key} '{path}' is no file.",
    };

    private static string? FindClientProblem(SignInOptions entry) => entry switch
    {
        { LoginPort: < 0 or > IPEndPoint.MaxPort } => $"LoginPort must be from 0 to {IPEndPoint.MaxPort}.",
        _ when string.IsNullOrWhiteSpace(entry.RequestScope) => "RequestScope is empty. It needs at least openid.",
        _ when FindRepeat(entry.RequestParameters, "scope", "client_id", "redirect_uri", "response_type", "state")
            is { } name => $"RequestParameters would give the request the parameter {name} twice.",
        _ when FindRepeat(entry.SignOutParameters, "id_token_hint", "post_logout_redirect_uri") is { } name =>
            $"SignOutParameters would give the request the parameter {name} twice.",
        _ => null,
    };

    private static string? FindRepeat(string query, params string[] sentAnyway) => QueryHelpers.ParseQuery(query)
        .FirstOrDefault(pair => pair.Value.Count > 1 || sentAnyway.Contains(pair.Key)).Key;

    private static string? FindGrantProblem(SignInOptions entry)
    {
        foreach (var (index, grant) in entry.Grants.Index())
        {
            if (grant.FindProblem() is { } problem)
            {
                return $"Grants:{index}:{problem}";
            }
        }

        return entry.Grants.Count is 0 or > GrantsMax
            ? $"Grants must have 1 to {GrantsMax} entries, each with Claim, Value and Scopes."
            : null;
    }

    [GeneratedRegex(@"^[a-z0-9-]{0,32}\z")]
    private static partial Regex ShortName();
}
