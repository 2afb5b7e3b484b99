namespace TimeMachine.Api.Access;

/// <summary>The scopes that a key needs for an operation.</summary>
/// <param name="Scope">The scope for the database of the path, or for the cluster.</param>
/// <param name="ScopesForAll">Further scopes, each for all databases.</param>
internal sealed record RequiredScope(ApiScope Scope, ApiScope[] ScopesForAll)
{
    /// <summary>A scope for the same database that is enough instead of <see cref="Scope"/>.</summary>
    public ApiScope? Alternative { get; init; }
}
