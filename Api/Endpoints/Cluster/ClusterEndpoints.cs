namespace TimeMachine.Api.Endpoints.Cluster;

/// <summary>The operations on the cluster. A valid example would change the cluster, so these examples are refused.
/// </summary>
internal sealed class ClusterEndpoints(IGrainFactory grains)
{
    public void Map(RouteGroupBuilder api)
    {
        api.MapGet("/cluster", DescribeAsync).WithName("describeCluster").RequireScope(ApiScope.ClusterRead);
        api.MapGet("/cluster/nodes", ListNodesAsync).WithName("listNodes").RequireScope(ApiScope.ClusterRead);
        api.MapPost("/cluster/configure", ConfigureAsync).WithName("configureCluster")
            .RequireScope(ApiScope.ClusterAdmin);
        api.MapPost("/cluster/join", JoinAsync).WithName("joinCluster").RequireScope(ApiScope.ClusterAdmin);
        api.MapPost("/cluster/remove", RemoveAsync).WithName("removeFromCluster").RequireScope(ApiScope.ClusterAdmin);
        api.MapPost("/cluster/forget", ForgetAsync).WithName("forgetNode").RequireScope(ApiScope.ClusterAdmin);
    }

    /// <summary>Show the cluster</summary>
    /// <remarks>Shows the nodes, the leaders and replicas of the vnodes, and their lag.</remarks>
    private async Task<ApiResult<ClusterResponse>> DescribeAsync()
    {
        var view = await grains.Cluster().DescribeAsync();
        return new(new ClusterResponse(view), view.Error);
    }

    /// <summary>Show the nodes</summary>
    /// <remarks>Shows the nodes of the cluster, and nodes that run but have not joined it.</remarks>
    private async Task<ApiResult<NodesResponse>> ListNodesAsync()
    {
        var view = await grains.Cluster().DescribeAsync();
        return new(new NodesResponse(new ClusterResponse(view).Nodes), view.Error);
    }

    /// <summary>Set the number of replicas</summary>
    /// <remarks><c>vnodes</c> must be the number of vnodes that the cluster has. This number never changes, so the
    /// example is refused.</remarks>
    [Body("""{"vnodes":1,"replicas":3}""")]
    [Errors(ErrorCodes.PlanConflict, ErrorCodes.StorageFull)]
    private async Task<ApiResult<DoneResponse>> ConfigureAsync(ClusterConfigurationRequest body)
    {
        if (body is not { Vnodes: { } vnodes, Replicas: { } replicas })
        {
            return InvalidField.Because(body.Vnodes is null ? "vnodes" : "replicas", "is required");
        }

        return Done(await grains.Cluster().ConfigureAsync((int)vnodes, (int)replicas));
    }

    /// <summary>Add a node to the cluster</summary>
    /// <remarks>The node must be running. It gets its share of the replicas and leaders, without an interruption.
    /// Replace <c>NAME</c> by the node's name.</remarks>
    [Body("""{"node_id":"NAME"}""")]
    [Errors(ErrorCodes.PlanConflict, ErrorCodes.NodeNotFound, ErrorCodes.NodeActive)]
    private async Task<ApiResult<DoneResponse>> JoinAsync(JoiningNodeRequest body, ApiCall call) =>
        NameRules.Check("node_id", body.NodeId)
            ?? Done(await grains.Cluster().JoinAsync(call.AuditedId = body.NodeId!));

    /// <summary>Remove a node from the cluster</summary>
    /// <remarks>Its replicas and leaders move to the other nodes, without an interruption. Replace <c>NAME</c> by the
    /// node's name.</remarks>
    [Body("""{"node_id":"NAME"}""")]
    [Errors(ErrorCodes.PlanConflict, ErrorCodes.NodeNotFound)]
    private async Task<ApiResult<DoneResponse>> RemoveAsync(RemovedNodeRequest body, ApiCall call) =>
        NameRules.Check("node_id", body.NodeId)
            ?? Done(await grains.Cluster().RemoveAsync(call.AuditedId = body.NodeId!));

    /// <summary>Forget a removed node</summary>
    /// <remarks>The node must be removed and stopped. It is no longer listed, its name is free again, and its disk can
    /// no longer start in this cluster. Replace <c>NAME</c> by the node's name.</remarks>
    [Body("""{"node_id":"NAME"}""")]
    [Errors(ErrorCodes.PlanConflict, ErrorCodes.NodeNotFound)]
    private async Task<ApiResult<DoneResponse>> ForgetAsync(RemovedNodeRequest body, ApiCall call) =>
        NameRules.Check("node_id", body.NodeId)
            ?? Done(await grains.Cluster().ForgetAsync(call.AuditedId = body.NodeId!));

    public static ApiResult<DoneResponse> Done(ClusterReply reply) => new(new DoneResponse("ok"), reply.Error);
}

/// <summary>The change was made.</summary>
/// <param name="Status" example="ok">Always <c>ok</c>.</param>
internal sealed record DoneResponse(string Status);
