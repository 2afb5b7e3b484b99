using TimeMachine.Core.Cluster;
using TimeMachine.Core.Raft;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Placement;

namespace TimeMachine.Grains.Cluster;

/// <content>Keeps the cluster as planned while this node leads the system group, and stops the node gracefully.
/// </content>
internal sealed partial class NodeService
{
    /// <summary>After a step, rounds follow each other quickly until this many in a row take no step. Forming a cluster
    /// takes many steps.</summary>
    private const int QuickRounds = 10;

    private const int StepsAtOnceMax = 16;
    private const int HandoverMsMax = 12_000;
    private const int FinishMsMax = 3_000;
    private static readonly TimeSpan RoundPause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan QuickRoundPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan HandoverPoll = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan ReportWait = TimeSpan.FromSeconds(1);

    private async Task KeepAsync()
    {
        var keeper = new ClusterKeeper(new ReconcilerOptions());
        using var timer = new PeriodicTimer(PauseOf(RoundPause), _time);
        var calmRounds = QuickRounds;
        while (await timer.WaitForNextTickAsync(_stopping.Token))
        {
            calmRounds = await KeepRoundAsync(keeper) ? 0 : Math.Min(calmRounds + 1, QuickRounds);
            timer.Period = calmRounds < QuickRounds ? QuickRoundPause : PauseOf(RoundPause);
        }
    }

    /// <summary>Returns whether a step was taken.</summary>
    private async Task<bool> KeepRoundAsync(ClusterKeeper keeper)
    {
        var hasStepped = false;
        try
        {
            var host = _host!;
            if (!await host.AskAsync(LeadsSystem))
            {
                return false;
            }

            var plan = _plan!;
            var all = await ReportsAsync();
            foreach (var command in await host.AskAsync(
                machine => ClusterKeeper.AdmissionsOf(plan, all, machine.Core, machine.Now)))
            {
                await host.CallSystemAsync(command);
            }

            var (reports, now) = await host.AskAsync(machine =>
                (ClusterKeeper.AdmittedOf(all, machine.Core.SystemMachine!.Nodes), machine.Now));
            hasStepped = !ExpectsNode(plan) && await TakeStepsAsync(keeper, keeper.Reconcile(plan, reports, now));
            await Task.WhenAll(
                ClusterKeeper.LeftoversOf(reports).Select(found => found.Node).Distinct().Select(TryDropAsync));

            await TellLevelAsync();
        }
        catch (Exception error) when (error is not OutOfMemoryException && !_stopping.IsCancellationRequested)
        {
            LogRoundFailed(error);
        }

        return hasStepped;
    }

    /// <summary>Requests the steps together, so that they share the syncs of the logs. Each is for a different
    /// group.</summary>
    /// <returns>Whether any was accepted.</returns>
    private async Task<bool> TakeStepsAsync(ClusterKeeper keeper, List<(NodeId Leader, GroupStep Step)> steps)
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
                    keeper.OnRefused(step);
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
            if (await _grains.RaftLog(NameOf(leader)).StepAsync(step))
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
            await _grains.RaftLog(NameOf(node)).DropLeftoversAsync();
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            LogNotAsked(NameOf(node), error.Message);
        }
    }

    /// <summary>Returns the reports of all nodes that answer in time.</summary>
    public async Task<IReadOnlyDictionary<NodeId, NodeReport>> ReportsAsync()
    {
        var members = Membership.CurrentSnapshot;
        var asked = _plan!.Nodes.FindAll(node => members.Find(node.Name) is not null)
            .ConvertAll(node => (node.Id, Report: TryReportAsync(node.Name)));
        var reports = new Dictionary<NodeId, NodeReport>();
        foreach (var (id, answer) in asked)
        {
            if (await answer is { } report)
            {
                reports[new NodeId(id)] = report;
            }
        }

        return reports;
    }

    private async Task<NodeReport?> TryReportAsync(string node)
    {
        try
        {
            return await _grains.RaftLog(node).ReportAsync().WaitAsync(ReportWait, _time);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            LogNoReport(node, error.Message);
            return null;
        }
    }

    private string NameOf(NodeId node) => _plan!.Nodes.Find(known => known.Id == node.Value)!.Name;

    private static bool LeadsSystem(NodeMachine machine) =>
        machine.Core.Engine.Find(GroupId.System) is { Role: RaftRole.Leader } raft
        && raft.IsLeaderConfirmed(machine.Now);

    /// <inheritdoc/>
    public async Task HandOverAsync(CancellationToken cancellationToken)
    {
        _isStopping = true;
        if (_host is { } host)
        {
            await HandOverAsync(host, cancellationToken);
        }
    }

    /// <summary>Hands over this node's leaderships, so that no recipient gets a job twice; then closes the disk.
    /// </summary>
    private async Task StopAsync(CancellationToken cancellationToken)
    {
        _isStopping = true;
        await _stopping.CancelAsync();
        await _ended.WaitAsync(CancellationToken.None);
        if (_host is not { } host)
        {
            return;
        }

        await HandOverAsync(host, cancellationToken);
        await FinishClaimsAsync(host, cancellationToken);
        await NoteDiskAsync(host, CancellationToken.None);
        _host = null;
        await Task.Run(host.Dispose, CancellationToken.None);
    }

    private async Task HandOverAsync(NodeHost host, CancellationToken cancellationToken)
    {
        var begun = _time.GetTimestamp();
        var left = await host.AskAsync(BeginHandovers);
        while (left > 0 && _time.GetElapsedTime(begun).TotalMilliseconds < HandoverMsMax
            && !cancellationToken.IsCancellationRequested)
        {
            await Task.Delay(HandoverPoll, _time, CancellationToken.None);
            left = await host.AskAsync(BeginHandovers);
        }

        if (left > 0)
        {
            LogLeftLeading(Name, left);
        }
    }

    /// <summary>Waits for the outcomes of vnodes that no other node could take. Without them, the jobs would be sent
    /// again after the restart.</summary>
    private async Task FinishClaimsAsync(NodeHost host, CancellationToken cancellationToken)
    {
        var begun = _time.GetTimestamp();
        await host.AskAsync(static machine => machine.Core.Trigger.IsStopping = true);
        while (await host.AskAsync(static machine => machine.Core.Trigger.ClaimCount) > 0
            && _time.GetElapsedTime(begun).TotalMilliseconds < FinishMsMax
            && !cancellationToken.IsCancellationRequested)
        {
            await Task.Delay(HandoverPoll, _time, CancellationToken.None);
        }
    }

    /// <summary>Begins to hand over each led group whose handover has not begun yet.</summary>
    /// <returns>How many groups this node still leads that another could lead, plus one if attempts are open.</returns>
    private static int BeginHandovers(NodeMachine machine)
    {
        var left = 0;
        foreach (var raft in machine.Core.Engine.Groups.ToList())
        {
            if (raft.Role != RaftRole.Leader || raft.Configuration.VoterCount < 2)
            {
                continue;
            }

            left++;
            if (!machine.Core.IsHandingOver(raft.Group) && TakerOf(machine, raft) is { } taker)
            {
                machine.Core.BeginHandover(raft.Group, taker, machine.Now);
            }
        }

        return left + (machine.Core.Trigger.HasOpenHere ? 1 : 0);
    }

    /// <summary>Returns the voter that has most of the log. Among equal ones, the choice depends on the group, which
    /// spreads the leaders.</summary>
    private static ReplicaId? TakerOf(NodeMachine machine, RaftCore raft)
    {
        ReplicaId? taker = null;
        var best = new LogIndex(-1);
        foreach (var member in raft.Configuration.Members)
        {
            var isOther = member.Kind == MemberKind.Voter && member.Replica != raft.Self;
            if (!isOther || !raft.IsHeard(member.Replica, machine.Now)
                || !raft.TryGetProgress(member.Replica, out var match, out _))
            {
                continue;
            }

            var isTurn = match == best && (raft.Group.Value & 1) == 1;
            if (match > best || isTurn)
            {
                (taker, best) = (member.Replica, match);
            }
        }

        return taker;
    }
}
