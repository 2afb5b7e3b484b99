using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Cluster;
using TimeMachine.Core.Loop;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Vnodes;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>Runs the rounds of the <see cref="Keeper"/> while this node leads the system group: collects the reports
/// of the nodes, and delivers the keeper's orders. An order that fails is decided again in a later round.</summary>
internal sealed partial class KeeperLoop(
    LocalNode local,
    NodeServiceOptions options,
    NodeSurvey survey,
    PlanClient plans,
    StartingPace pace,
    IGrainFactory grains,
    TimeProvider time,
    ILogger<KeeperLoop> log) : IBackgroundLoop
{
    private const int OrdersAtOnceMax = 16;

    private readonly TimeSpan _restMax =
        options.Use == NodeUse.Cluster ? TimeSpan.FromMilliseconds(Keeper.RestMsMax) : LoneRest.TimeMax;

    private readonly KeeperLog _log = new(time, log);
    private readonly Keeper _keeper =
        new(new ReconcilerOptions(), BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))));

    public async Task RunAsync(NodeHost host, CancellationToken stopping)
    {
        while (true)
        {
            await host.WaitUntilLeadingAsync().WaitAsync(stopping);
            var before = ReadVersions();
            var isLeading = await TryRoundAsync(host, stopping);
            var pause = TimeSpan.FromMilliseconds(isLeading ? _keeper.PauseMs : Keeper.CalmPauseMs);

            // Both waits start together, so that a change during the pause is noticed too.
            var rest = isLeading && _keeper.MayRest
                ? host.WaitWhileQuietAsync(_restMax, () => ReadVersions() != before)
                : Task.CompletedTask;
            await Task.Delay(pace.PauseOf(pause), time, stopping);
            await rest.WaitAsync(stopping);
        }
    }

    private (long Plan, long Membership, FeatureLevel Level) ReadVersions() =>
        (local.Plan!.Revision, local.Membership.CurrentSnapshot.Version.Value, local.Level);

    /// <summary>Returns whether a round was completed.</summary>
    private async Task<bool> TryRoundAsync(NodeHost host, CancellationToken stopping)
    {
        try
        {
            var plan = local.Plan!;
            var reports = await survey.ReportsAsync(plan).WaitAsync(stopping);
            if (await host.ReadAdmittedAsync() is not ({ } admitted, var now))
            {
                return false;
            }

            var intended = PlanChange.ForKeeper(plan) with
            {
                ExpectsNode = pace.ExpectsNode(plan),
                ExpectedNodes = options.Node.ExpectedNodes,
                HealAfterMs = options.Node.HealAfterSeconds * 1_000L,
            };
            var orders = _keeper.Decide(intended, admitted, reports, now);
            _log.Write(plan, admitted, reports, orders);
            await DeliverAsync(host, orders, stopping);
            await plans.TellLevelAsync();
            return true;
        }
        catch (Exception error) when (error is not OutOfMemoryException && !stopping.IsCancellationRequested)
        {
            LogRoundFailed(error);
            return false;
        }
    }

    /// <summary>Sends several orders together, so that they share the syncs of the logs.</summary>
    private async Task DeliverAsync(NodeHost host, KeeperOrders orders, CancellationToken stopping)
    {
        var calls = await Task.WhenAll(NodeOrders.CommandsOf(orders)
            .Select(command => host.CallAsync(GroupId.System, new SystemCall(command)).WaitAsync(stopping)));
        if (calls.Any(static call => call.Answer.IsOk))
        {
            _keeper.OnAccepted();
        }

        foreach (var steps in orders.Steps.Chunk(OrdersAtOnceMax))
        {
            var answers = await Task.WhenAll(steps.Select(next => TryAskAsync(
                next.Leader,
                node => grains.Vnode(next.Step.Group, node).StepAsync(GroupStep.Of(next.Step)),
                stopping)));
            foreach (var ((_, step), isAccepted) in steps.Zip(answers))
            {
                OnAnswered(step, isAccepted);
            }
        }

        await Task.WhenAll(orders.Leftovers.Select(leftover => TryAskAsync(
            leftover.Node,
            node => grains.Vnode(leftover.Group, node)
                .EndAsync(leftover.Replica.Value, leftover.Term.Value, leftover.CommitIndex.Value),
            stopping)));
        await Task.WhenAll(orders.Replaced.Select(
            rows => TryAskAsync(rows.Node, node => grains.Node(node).DeleteReplacedAsync(rows.Group.Value), stopping)));
    }

    private void OnAnswered(in ReconcileStep step, bool isAccepted)
    {
        if (isAccepted)
        {
            LogStep(step.Kind, step.Replica.Value, step.Group.Value, step.Node.Value);
            _keeper.OnAccepted();
        }
        else
        {
            _keeper.OnRefused(step);
        }
    }

    /// <summary>Returns whether a node has accepted an order. The function gets the name of the node.</summary>
    private async Task<bool> TryAskAsync(NodeId node, Func<string, Task<bool>> ask, CancellationToken stopping)
    {
        var name = local.Plan!.Nodes.Find(known => known.Id == node.Value)!.Name;
        try
        {
            return await ask(name).WaitAsync(stopping);
        }
        catch (Exception error) when (error is not OutOfMemoryException && !stopping.IsCancellationRequested)
        {
            LogNotAsked(name, error.Message);
            return false;
        }
    }

    [LoggerMessage(LogLevel.Warning, "Moving replicas and leaders towards the plan failed. The node tries again.")]
    private partial void LogRoundFailed(Exception error);

    [LoggerMessage(LogLevel.Debug, "{Kind} of replica {Replica:x} of group {Group} on node {NodeId}.")]
    private partial void LogStep(ReconcileKind kind, ulong replica, int group, int nodeId);

    [LoggerMessage(LogLevel.Debug, "A request to node {Node} failed: {Reason}")]
    private partial void LogNotAsked(string node, string reason);
}
