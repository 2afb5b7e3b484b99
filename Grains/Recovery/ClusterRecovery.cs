using Microsoft.Extensions.Logging;
using TimeMachine.Core.Cluster;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Recovery;

/// <summary>Collects the survivors for a <see cref="MajorityRecovery"/>, and carries out its decision. It needs the SQL
/// database and every active node, but no leader.</summary>
internal sealed partial class ClusterRecovery(IRecoveryPorts cluster, ILogger log)
{
    private const string Again = " Ask for a new report.";

    /// <inheritdoc cref="IRecoveryGrain.RecoverAsync"/>
    public async Task<RecoveryReply> RecoverAsync(string? confirmation)
    {
        if (await cluster.ReadPlanAsync() is not { IsFormed: true } plan)
        {
            return Refusal(ErrorCodes.Unavailable, "The cluster is not formed yet.");
        }

        var active = await cluster.FindActiveAsync(plan);
        var answers = await Task.WhenAll(active.Select(node => TryAsync(node, DescribeAsync)));
        var silent = active.Where((_, index) => answers[index] is null).ToList();
        if (silent.Count > 0 || active.Count == 0)
        {
            return Refusal(
                ErrorCodes.Unavailable,
                $"These nodes count as running, but have not listed their replicas: {string.Join(", ", silent)}. Wait "
                + "until they have started or are declared dead. If a node lacks its job stores, put them back "
                + "or stop it.");
        }

        var recovery = new MajorityRecovery(PlanChange.MapOf(plan), plan.Generations, answers.OfType<NodeSurvivors>());
        var report = ReportOf(plan, recovery, active);
        if (FindObstacle(plan, recovery, confirmation) is { } obstacle)
        {
            return Refusal(ErrorCodes.PlanConflict, obstacle);
        }

        return confirmation is null ? report : await CarryOutAsync(plan, recovery, report);
    }

    private static string? FindObstacle(ClusterPlan plan, MajorityRecovery recovery, string? confirmation) =>
        recovery switch
        {
            { Restarts.Count: 0 } => confirmation is null
                ? null
                : "Every vnode and the system group can elect a leader. There is nothing to recover.",
            { IsOutOfNumbers: true } => "The versions of this cluster leave no room for another recovery.",
            _ when confirmation is not null && confirmation != recovery.Confirmation =>
                "The confirmation is not that of the present report." + Again,
            _ => null,
        };

    private async Task<RecoveryReply> CarryOutAsync(ClusterPlan plan, MajorityRecovery recovery, RecoveryReply report)
    {
        var raised = recovery.Restarts.ToDictionary(static order => order.Group.Value, order => order.Generation);
        if (await cluster.RaiseGenerationsAsync(raised) is { } conflict)
        {
            return new RecoveryReply { Error = conflict };
        }

        // A node that has become active meanwhile may have read the previous plan, so the members are read again.
        var stored = (await cluster.ReadPlanAsync())!;
        var active = await cluster.FindActiveAsync(stored);
        var superseded = await Task.WhenAll(active.Select(node => SupersedeAsync(node, stored.Generations)));
        var restarted = superseded.Contains(false)
            ? []
            : await Task.WhenAll(recovery.Restarts.Select(order => RestartAsync(NameOf(plan, order.Node), order)));
        var doneCount = restarted.Count(static isDone => isDone);
        return doneCount == recovery.Restarts.Count
            ? report with { Confirmation = null, IsRecovered = true }
            : Refusal(
                ErrorCodes.OutcomeUnknown,
                $"{doneCount} of {recovery.Restarts.Count} groups are known to have restarted." + Again);
    }

    private Task<bool> SupersedeAsync(string node, int[] generations) => TryAsync(node, async name =>
    {
        await cluster.SupersedeAsync(name, generations);
        return true;
    });

    private Task<bool> RestartAsync(string node, GroupRestart order)
    {
        var keptUntil = DateTimeOffset.FromUnixTimeMilliseconds(order.KeptUntil.Value);
        LogRestart(order.Group.Value, node, order.Generation, keptUntil);
        return TryAsync(node, name => cluster.RestartAsync(name, order.Encode()));
    }

    /// <summary>Returns the default value if a node does not answer.</summary>
    private async Task<T?> TryAsync<T>(string node, Func<string, Task<T>> ask)
    {
        try
        {
            return await ask(node);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            LogNoAnswer(node, error.Message);
            return default;
        }
    }

    private async Task<NodeSurvivors> DescribeAsync(string node) =>
        NodeSurvivors.Decode(await cluster.DescribeAsync(node))
            ?? throw new InvalidDataException("This version cannot read the node's replicas.");

    private static RecoveryReply ReportOf(ClusterPlan plan, MajorityRecovery recovery, List<string> active) => new()
    {
        Groups =
        [
            .. recovery.Restarts.Select(order => new LostGroup
            {
                VNode = order.Group.IsSystem ? null : order.Group.VNode.Value,
                Node = NameOf(plan, order.Node),
                HasSurvivor = order.HasSurvivor,
                KeptUntilMs = order.KeptUntil.Value,
                KeptCount = order.ItemCount,
                UnappliedCount = order.UnappliedCount,
            }),
        ],
        AbsentNodes = [.. plan.Nodes.Select(static node => node.Name).Except(active)],
        Confirmation = recovery.Restarts.Count > 0 ? recovery.Confirmation : null,
    };

    private static RecoveryReply Refusal(string code, string message) =>
        new() { Error = new ErrorReply(code, message) };

    private static string NameOf(ClusterPlan plan, NodeId node) =>
        plan.Nodes.Find(known => known.Id == node.Value)!.Name;

    [LoggerMessage(LogLevel.Warning, "Group {Group} has lost its majority, and is being restarted on node {Node} as "
        + "generation {Generation}. Changes that were acknowledged after {KeptUntil:O} may be lost.")]
    private partial void LogRestart(int group, string node, int generation, DateTimeOffset keptUntil);

    [LoggerMessage(LogLevel.Warning, "Node {Node} did not respond during a recovery: {Reason}")]
    private partial void LogNoAnswer(string node, string reason);
}
