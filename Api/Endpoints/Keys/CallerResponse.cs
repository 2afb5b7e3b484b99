using TimeMachine.Api.Access;

namespace TimeMachine.Api.Endpoints.Keys;

/// <summary>The key of the request.</summary>
/// <param name="Name" example="checkout">The name of the key. <c>anonymous</c> for a request without a key, if the
/// settings allow such requests. For a token, <c>oidc:SUBJECT</c>, or <c>oidc-NAME:SUBJECT</c> if its issuer has a
/// name in the settings.</param>
/// <param name="Scopes" example="[&quot;write:shop&quot;]">What the key allows.</param>
/// <param name="ExpiresAt">When the key expires, in milliseconds since 1970. Absent if it never expires.</param>
internal sealed record CallerResponse(string Name, IEnumerable<string> Scopes, long? ExpiresAt)
{
    public static CallerResponse Of(Caller caller) => new(
        caller.Name,
        caller.Scopes.Where(scope => scope.Scope != ApiScope.None).Select(scope => scope.ToString()),
        caller.ExpiresAtMs);
}
