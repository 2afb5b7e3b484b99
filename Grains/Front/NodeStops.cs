using TimeMachine.Core.Cluster;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;
using TimeMachine.Grains.Mapping;

namespace TimeMachine.Grains.Front;

/// <summary>Checks whether a node may be stopped, and drains it.</summary>
internal sealed class NodeStops(INodeDrains nodes)
{
    public async Task<StopReply> CheckAsync(string node) => (await SurveyAsync(node)).Check;

    /// <summary>Two drains that begin at once can both pass the check. Each then fails the other's next check, so
    /// neither node is stopped.</summary>
    /// <returns>Null if the node has accepted the drain.</returns>
    public async Task<ErrorReply?> DrainAsync(string node, TimeSpan duration)
    {
        if (duration < TimeSpan.Zero || duration.TotalMilliseconds > Limits.DrainMsMax)
        {
            return InvalidField.NotWithin("for_ms", 0, Limits.DrainMsMax);
        }

        var (check, description) = await SurveyAsync(node);
        var refusal = check.Error ?? description switch
        {
            null => new ErrorReply(ErrorCodes.Unavailable, $"'{node}' does not respond."),
            _ when duration > TimeSpan.Zero && !check.MayStop => Conflict($"Without '{node}', {check.Reason}."),
            _ => null,
        };
        if (refusal is null)
        {
            await nodes.DrainAsync(node, duration);
        }

        return refusal;
    }

    private static ErrorReply Conflict(string message) => new(ErrorCodes.PlanConflict, message);

    private async Task<(StopReply Check, NodeDescription? Description)> SurveyAsync(string name)
    {
        var plan = nodes.Plan;
        if (plan?.Find(name) is not { } planned)
        {
            var error = plan is null
                ? Replies.ErrorOf(ErrorCode.Unavailable)
                : NameRules.Check("id", name)
                    ?? new ErrorReply(ErrorCodes.NodeNotFound, $"The plan has no node of the name '{name}'.");
            return (new StopReply { Error = error }, null);
        }

        var node = new NodeId(planned.Id);
        var described = await nodes.DescribeAsync(plan);
        var reports = new ClusterReports(described.Select(static other => other.Report));
        var leaving = described.Where(static other => other.Description.IsLeaving)
            .Select(static other => other.Report.Node).ToHashSet();
        var check = StopCheck.Of(node, PlanChange.ForKeeper(plan), reports, leaving);
        var reply = new StopReply
        {
            MayStop = check.MayStop,
            Reason = check.Reason,
            EndangeredVNodes = HealthMapper.VNodesOf(check.Endangered),
            IsSystemGroupEndangered = check.Endangered.Contains(GroupId.System),
            IsOutageUnavoidable = check.IsOutageUnavoidable,
            IsDrained = leaving.Contains(node),
            LeaderCount = check.LeaderCount,

            // Only a leader proves that the node's disks are not needed: a report lacks the replicas that are stopped.
            MemberCount = plan.VNodeCount + 1 - reports.Leaders.Count(leader => leader.Report.Excludes(node)),
        };
        return (reply, described.Find(other => other.Report.Node == node)?.Description);
    }
}
