using Orleans.Concurrency;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Grains.Backups;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Health;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.Routing;
using ClusterReports = TimeMachine.Core.Cluster.ClusterReports;
using Departures = TimeMachine.Core.Cluster.Departures;

namespace TimeMachine.Grains.Front;

/// <summary>Describes the cluster from the nodes' reports, and forwards changes to the plan.</summary>
[StatelessWorker]
[Reentrant]
internal sealed class ClusterGrain(
    LocalNode local,
    NodeSurvey survey,
    HealthSurvey health,
    ISystemGroup systemGroup,
    NodeServiceOptions options,
    IGrainFactory grains) : Grain, IClusterGrain
{
    private string Fingerprint => field ??= ClusterFingerprint.Of(options);

    public async Task<ClusterView> DescribeAsync()
    {
        if (local.Plan is not { } plan)
        {
            return new ClusterView { Error = Replies.ErrorOf(ErrorCode.Unavailable) };
        }

        var described = await survey.DescribeAsync(plan);
        var reports = new ClusterReports(described.Select(static node => node.Report));
        var holders = LevelHolders.Find(plan, reports, out var level);
        return new ClusterView
        {
            Fingerprint = Fingerprint,
            VNodeCount = plan.VNodeCount,
            ReplicaTarget = plan.ReplicaTarget,
            SystemLeader = reports.LeaderOf(GroupId.System) is { } system ? NameOf(plan, system.Node) : null,
            FeatureLevel = level,
            FeatureLevelHeldBy = [.. holders],
            Nodes = [.. plan.Nodes.Select(node => NodeOf(node, described, reports))],
            VNodes = [.. Enumerable.Range(0, plan.VNodeCount).Select(number => VNodeOf(plan, number, reports))],
            Replicas =
            [
                .. described.SelectMany(static node => node.Description.Replicas)
                    .OrderBy(static replica => replica.VNode),
            ],
        };
    }

    public async Task<ClusterReply> ConfigureAsync(int vnodes, int replicas) =>
        new() { Error = await PlanGrain().ConfigureAsync(vnodes, replicas) };

    public async Task<ClusterReply> JoinAsync(string node) => new() { Error = await PlanGrain().JoinAsync(node) };

    public async Task<ClusterReply> RemoveAsync(string node) => new() { Error = await PlanGrain().RemoveAsync(node) };

    public async Task<ClusterReply> ForgetAsync(string node) => new() { Error = await TryForgetAsync(node) };

    public async Task<HealthReply> CheckHealthAsync() => local.Plan is null
        ? new HealthReply { Error = Replies.ErrorOf(ErrorCode.Unavailable) }
        : HealthMapper.ReplyOf(await health.CheckAsync());

    public Task<StopReply> CheckStopAsync(string node) => Stops().CheckAsync(node);

    public async Task<ClusterReply> DrainAsync(string node, TimeSpan duration) =>
        new() { Error = await Stops().DrainAsync(node, duration) };

    public async Task<ClusterReply> RecordBackupAsync() => new() { Error = await PlanGrain().RecordBackupAsync() };

    /// <summary>The system group forgets first. If the plan then stays as it is, the node is like one that has never
    /// joined, and the request can be repeated.</summary>
    private async Task<ErrorReply?> TryForgetAsync(string node)
    {
        var plan = await PlanGrain().ReadAsync();
        if (plan?.Find(node) is not { } planned)
        {
            return new ErrorReply(ErrorCodes.NodeNotFound, $"The plan has no node of the name '{node}'.");
        }

        if (planned.IsIn || AddressOf(node) is not null)
        {
            return Conflict($"'{node}' is in the cluster or is running. Remove it and stop it first.");
        }

        var id = new NodeId(planned.Id);
        var groups = Departures.GroupsHolding(id, plan.VNodeCount, await survey.ReportsAsync(plan));
        if (groups.Count > 0)
        {
            return Conflict($"'{node}' may still be a member of {groups.Count} group(s). Try again later.");
        }

        var answer = await systemGroup.AskAsync(new ForgetNode { Node = id });
        return answer.Code == ErrorCode.NodeActive
            ? Conflict($"'{node}' is still leaving the cluster. Try again later.")
            : Replies.ErrorOf(answer) ?? await PlanGrain().ForgetAsync(planned.Id, plan.Revision);
    }

    private static ErrorReply Conflict(string message) => new(ErrorCodes.PlanConflict, message);

    private NodeStops Stops() => new(survey);

    private IPlanGrain PlanGrain() => grains.GetGrain<IPlanGrain>(0);

    private Node NodeOf(PlannedNode planned, List<DescribedNode> described, ClusterReports reports)
    {
        var found = described.Find(node => node.Report.Node.Value == planned.Id);
        var (report, description) = (found?.Report, found?.Description);
        return new Node
        {
            Id = planned.Id,
            Name = planned.Name,
            Zone = planned.Zone,
            Address = AddressOf(planned.Name),
            IsAlive = report is not null,
            IsPlanned = planned.IsIn,
            LeaderCount = reports.Leaders.Count(led => !led.Report.Group.IsSystem && led.Node.Value == planned.Id),
            ReplicaCount = report?.Replicas.Count(static replica => !replica.Group.IsSystem) ?? 0,
            IsReady = description?.IsReady ?? false,
            RestAddress = description is { RestAddress.Length: > 0 } ? description.RestAddress : null,
            ClockSkewMs = report?.ClockSkewMs,
            IsStorageFull = report?.IsStorageFull ?? false,
            Disks = description?.Disks ?? [],
        };
    }

    private string? AddressOf(string node)
    {
        foreach (var (silo, member) in local.Membership.CurrentSnapshot.Members)
        {
            if (member.Status == SiloStatus.Active && member.Name == node)
            {
                return silo.Endpoint.ToString();
            }
        }

        return null;
    }

    private static VNode VNodeOf(ClusterPlan plan, int number, ClusterReports reports)
    {
        var group = GroupId.Of(new VNodeId(number));
        return reports.LeaderOf(group) is { } leader
            ? new VNode
            {
                Number = number,
                Leader = NameOf(plan, leader.Node),
                Replicas =
                [
                    .. leader.Report.Members.Select(member => new VNodeReplica(
                        NameOf(plan, member.Node), member.IsVoter, member.LagEntries)),
                ],
            }
            : new VNode { Number = number };
    }

    private static string NameOf(ClusterPlan plan, NodeId node) =>
        plan.Nodes.Find(known => known.Id == node.Value)?.Name ?? $"{node}";
}
