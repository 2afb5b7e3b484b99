using TimeMachine.Api.Access;

namespace TimeMachine.Api.Endpoints;

/// <summary>States who may call an endpoint. An endpoint without a scope fails when the routes are built.</summary>
internal static class OperationConventions
{
    /// <summary>A page ends with the part at which its metas reach 4 MiB.</summary>
    private const int PageBytes = 5 * 1024 * 1024;

    /// <summary>Requires a scope for the database of the path or for the cluster, and others for all databases.
    /// </summary>
    public static RouteHandlerBuilder RequireScope(
        this RouteHandlerBuilder endpoint, ApiScope scope, params ApiScope[] scopesForAll) =>
        endpoint.WithMetadata(new RequiredScope(scope, scopesForAll));

    /// <summary>Makes each request reserve the memory for a full page of metas before its handler runs.</summary>
    public static RouteHandlerBuilder ReservePage(this RouteHandlerBuilder endpoint, int bytes = PageBytes) =>
        endpoint.WithMetadata(new ReservedPage(bytes));
}

internal sealed record ReservedPage(int Bytes);
