using TimeMachine.Api.Http;

namespace TimeMachine.Api.Access;

/// <summary>A scope of a key. The database is <c>*</c> for all databases, and empty for the cluster.</summary>
internal readonly record struct KeyScope(ApiScope Scope, string Database)
{
    /// <summary>Returns the scope that an operation requires. A null database stands for all databases.</summary>
    public static KeyScope Of(ApiScope scope, string? database) => new(
        scope, scope is ApiScope.ClusterRead or ApiScope.ClusterAdmin ? "" : database ?? KeyRules.EveryDatabase);

    /// <summary>A key that may change routes can send their jobs anywhere, so it may also work.</summary>
    public bool Includes(KeyScope other) =>
        (Scope == other.Scope || (Scope, other.Scope) is (ApiScope.Admin, ApiScope.Work))
        && (Database == KeyRules.EveryDatabase || Database == other.Database);

    /// <summary>Returns the error for a key that lacks this scope.</summary>
    public ErrorReply ToRefusal() =>
        new ErrorReply(ErrorCodes.Forbidden, $"The key does not have the scope {this}.").With("scope", ToString());

    /// <summary>Parses a scope such as <c>write:shop</c> or <c>cluster:read</c>.</summary>
    public static bool TryParse(string? text, out KeyScope parsed)
    {
        parsed = text?.Split(':', 2) switch
        {
            ["cluster", "read"] => new KeyScope(ApiScope.ClusterRead, ""),
            ["cluster", "admin"] => new KeyScope(ApiScope.ClusterAdmin, ""),
            ["read", { Length: > 0 } database] => new KeyScope(ApiScope.Read, database),
            ["write", { Length: > 0 } database] => new KeyScope(ApiScope.Write, database),
            ["work", { Length: > 0 } database] => new KeyScope(ApiScope.Work, database),
            ["admin", { Length: > 0 } database] => new KeyScope(ApiScope.Admin, database),
            _ => default,
        };
        return parsed.Scope != ApiScope.None;
    }

    public override string ToString() => Scope switch
    {
        ApiScope.ClusterRead => "cluster:read",
        ApiScope.ClusterAdmin => "cluster:admin",
        ApiScope.Read => "read:" + Database,
        ApiScope.Write => "write:" + Database,
        ApiScope.Work => "work:" + Database,
        ApiScope.Admin => "admin:" + Database,
        _ => "",
    };
}
