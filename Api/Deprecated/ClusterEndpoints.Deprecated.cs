namespace TimeMachine.Api.Endpoints.Cluster;

internal sealed partial class ClusterEndpoints
{
#pragma warning disable CS0618 // The attribute on the handler marks the operation in the OpenAPI document.
    private void MapDeprecated(RouteGroupBuilder api) =>
        api.MapGet("/cluster/servers", ListServersAsync).WithName("listServers").RequireScope(ApiScope.ClusterRead);
#pragma warning restore CS0618

    /// <summary>Show the nodes (deprecated)</summary>
    /// <remarks>Use <c>GET /cluster/nodes</c>.</remarks>
    [Obsolete("Use ListNodesAsync.")]
    private async Task<ApiResult<ServersResponse>> ListServersAsync()
    {
        var view = await grains.Cluster().DescribeAsync();
        return new(new ServersResponse(new ClusterResponse(view).Nodes), view.Error);
    }
}

/// <summary>The nodes.</summary>
/// <param name="Servers">Ordered by number.</param>
internal sealed record ServersResponse(IEnumerable<NodeResponse> Servers);
