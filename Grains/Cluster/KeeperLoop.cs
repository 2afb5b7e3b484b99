using Microsoft.Extensions.Logging;
using TimeMachine.Core.Cluster;
using TimeMachine.Grains.Hosting;

namespace TimeMachine.Grains.Cluster;

/// <summary>Keeps the cluster as planned while this node leads the system group. Each round collects the reports of the
/// nodes, and requests the steps that <see cref="ClusterKeeper"/> decides.</summary>
internal sealed partial class KeeperLoop(
    NodeService service, NodeHost host, IGrainFactory grains, TimeProvider time, ILogger log)
{
    /// <summary>After a step, rounds follow each other quickly until this many in a row take no step. Forming a cluster
    /// takes many steps.</summary>
    private const int QuickRounds = 10;

    private const int StepsAtOnceMax = 16;
    private static readonly TimeSpan RoundPause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan QuickRoundPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan LevelWait = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LevelRetry = TimeSpan.FromSeconds(10);
    private readonly ClusterKeeper _keeper = new(new ReconcilerOptions());
    private long _levelToldAt;

    public async Task RunAsync(CancellationToken token)
    {
        using var timer = new PeriodicTimer(service.PauseOf(RoundPause), time);
        var calmRounds = QuickRounds;
        while (await timer.WaitForNextTickAsync(token))
        {
            calmRounds = await KeepRoundAsync(token) ? 0 : Math.Min(calmRounds + 1, QuickRounds);
            timer.Period = calmRounds < QuickRounds ? QuickRoundPause : service.PauseOf(RoundPause);
        }
    }

    /// <summary>Returns whether a step was taken.</summary>
    private async Task<bool> KeepRoundAsync(CancellationToken token)
    {
        var hasStepped = false;
        try
        {
            if (!(await host.ReadStateAsync()).LeadsSystem)
            {
                return false;
            }

            var plan = service.Plan!;
            var all = await service.ReportsAsync();
            foreach (var command in ClusterKeeper.AdmissionsOf(plan, all, (await host.ReadStateAsync()).Admitted))
            {
                await host.CallSystemAsync(command);
            }

            if (await host.ReadStateAsync() is not { Admitted: { } admitted, Now: var now })
            {
                return false;
            }

            var reports = ClusterKeeper.AdmittedOf(all, admitted);
            hasStepped = !service.ExpectsNode(plan) && await TakeStepsAsync(_keeper.Reconcile(plan, reports, now));
            await Task.WhenAll(
                ClusterKeeper.LeftoversOf(reports).Select(found => found.Node).Distinct().Select(TryDropAsync));

            await TellLevelAsync();
        }
        catch (Exception error) when (error is not OutOfMemoryException && !token.IsCancellationRequested)
        {
            LogRoundFailed(error);
        }

        return hasStepped;
    }

    /// <summary>Requests the steps together, so that they share the syncs of the logs. Each is for a different
    /// group.</summary>
    /// <returns>Whether any was accepted.</returns>
    private async Task<bool> TakeStepsAsync(List<(NodeId Leader, GroupStep Step)> steps)
    {
        var hasStepped = false;
        foreach (var chunk in steps.Chunk(StepsAtOnceMax))
        {
            var answers = await Task.WhenAll(chunk.Select(next => TakeStepAsync(next.Leader, next.Step)));
            foreach (var ((_, step), isAccepted) in chunk.Zip(answers))
            {
                hasStepped |= isAccepted;
                if (!isAccepted)
                {
                    _keeper.OnRefused(step);
                }
            }
        }

        return hasStepped;
    }

    /// <summary>Returns whether the group's leader has accepted the step.</summary>
    private async Task<bool> TakeStepAsync(NodeId leader, GroupStep step)
    {
        try
        {
            if (await grains.RaftLog(NameOf(leader)).StepAsync(step))
            {
                LogStep((ReconcileKind)step.Kind, step.Replica, step.Group, step.Node);
                return true;
            }
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            LogNotAsked(NameOf(leader), error.Message);
        }

        return false;
    }

    /// <summary>Asks a node to end replicas that have left their groups. If that fails, the next round tries again.
    /// </summary>
    private async Task TryDropAsync(NodeId node)
    {
        try
        {
            await grains.RaftLog(NameOf(node)).DropLeftoversAsync();
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            LogNotAsked(NameOf(node), error.Message);
        }
    }

    private string NameOf(NodeId node) => service.Plan!.Nodes.Find(known => known.Id == node.Value)!.Name;

    /// <summary>Stores the level in the plan, and retries later if the SQL database is down.</summary>
    private async Task TellLevelAsync()
    {
        var level = service.Level.Value;
        var isTold = level <= service.Plan!.Level
            || (_levelToldAt != 0 && time.GetElapsedTime(_levelToldAt) < LevelRetry);
        if (isTold)
        {
            return;
        }

        _levelToldAt = time.GetTimestamp();
        try
        {
            await grains.GetGrain<IPlanGrain>(0).RaiseLevelAsync(level).WaitAsync(LevelWait, time);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            LogLevelNotTold(level, error.Message);
        }
    }

    [LoggerMessage(LogLevel.Warning, "Moving replicas and leaders towards the plan failed. The node tries again.")]
    private partial void LogRoundFailed(Exception error);

    [LoggerMessage(LogLevel.Debug, "{Kind} of replica {Replica:x} of group {Group} on node {NodeId}.")]
    private partial void LogStep(ReconcileKind kind, ulong replica, int group, int nodeId);

    [LoggerMessage(LogLevel.Debug, "A request to node {Node} failed: {Reason}")]
    private partial void LogNotAsked(string node, string reason);

    [LoggerMessage(LogLevel.Information, "The plan does not have feature level {Level} yet: {Reason}")]
    private partial void LogLevelNotTold(int level, string reason);
}
