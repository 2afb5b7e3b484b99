namespace TimeMachine.Api.Endpoints;

/// <summary>States who may call an endpoint. An endpoint without a scope fails when the routes are built.</summary>
internal static class OperationConventions
{
    /// <summary>Requires a scope for the database of the path or for the cluster, and others for all databases.
    /// </summary>
    public static RouteHandlerBuilder RequireScope(
        this RouteHandlerBuilder endpoint, ApiScope scope, params ApiScope[] scopesForAll) =>
        endpoint.WithMetadata(new RequiredScope(scope, scopesForAll));
}

internal sealed record RequiredScope(ApiScope Scope, ApiScope[] ScopesForAll);
