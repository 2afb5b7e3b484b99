namespace TimeMachine.Api.Access.Tokens;

/// <summary>The reasons to refuse a token. None repeats a part of it.</summary>
internal static class TokenRefusals
{
    public static ErrorReply NoIssuer { get; } = Because("is refused, because this process has no Api:SignIn:Issuer");

    public static ErrorReply Malformed { get; } = Because("is not a well-formed JSON Web Token");

    public static ErrorReply Unsigned { get; } = Because("is not signed with RSA or ECDSA");

    public static ErrorReply Encrypted { get; } = Because("is encrypted. Ask for a signed one, with the audience");

    public static ErrorReply OtherKey { get; } = Because("is not signed by a key of its issuer");

    public static ErrorReply NoExpiry { get; } = Because("has no expiry (claim exp)");

    public static ErrorReply NoSubject { get; } = Because("names no subject (claim sub)");

    public static ErrorReply Expired { get; } = Because("has expired");

    public static ErrorReply Early { get; } = Because("is not valid yet. Compare the clocks of node and issuer");

    public static ErrorReply IssuerDown { get; } = new(
        ErrorCodes.Unavailable,
        "The token cannot be checked, because the issuer's keys cannot be read. The log says why. API keys work.");

    public static ErrorReply TooLong(int charsMax) => Because($"is longer than {charsMax} characters");

    public static ErrorReply OtherAudience(IEnumerable<SignInOptions> accepted) =>
        Because($"is for another audience than {string.Join(" or ", accepted.Select(AudienceOf))}");

    public static ErrorReply OtherIssuer(params IEnumerable<string> accepted) =>
        Because($"is from another issuer than {string.Join(" or ", accepted.Distinct())}");

    private static string AudienceOf(SignInOptions entry) => $"{entry.Audience} (claim {entry.AudienceClaim})";

    private static ErrorReply Because(string reason) => new(ErrorCodes.Unauthorized, $"The token {reason}.");
}
