using TimeMachine.Core.Cluster;
using TimeMachine.Core.Loop;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Nodes;

/// <summary>Runs the rounds of the product's <see cref="Keeper"/> in one process of a node, and carries its calls.
/// </summary>
internal sealed class SimKeeper(SimRun run, ClusterPlan plan, SimNode home, KeeperCalls calls, KeeperChecker? checker)
{
    private const long StepWaitUs = 2_000_000;
    private const long FrozenPollUs = 200_000;

    /// <summary>While faults last, one step in this many seems to fail, and arrives during the next round.</summary>
    private const int HeldEvery = 5;

    /// <summary>The time in which a node creates the replica that a leader has added.</summary>
    private const long CreationUs = 300_000;

    private readonly List<(NodeId Leader, ReconcileStep Step)> _held = [];
    private readonly Keeper _keeper = new(new ReconcilerOptions { CaughtUpLagMax = 50 }, SeedOf(run, home));
    private SplitMix64 _draw = new(~SeedOf(run, home));
    private bool _isInRounds;

    /// <summary>The loop of the process. The keeper ends with it.</summary>
    public NodeLoop Loop { get; } = home.Loop!;

    /// <summary>Begins the rounds if the node has become the leader of the system group.</summary>
    public void Wake()
    {
        if (!_isInRounds)
        {
            BeginRound();
        }
    }

    private static ulong SeedOf(SimRun run, SimNode home) =>
        new SplitMix64(run.World.Seed ^ ((ulong)home.Host.Address << 56) ^ ((ulong)run.World.NowUs << 20)).Next();

    private void BeginRound()
    {
        var round = new KeeperRound(plan.ForKeeper, run.World.NowUs, [.. _held]);
        _held.Clear();
        _isInRounds = NodeReports.LeadsSystem(Loop);
        if (!_isInRounds)
        {
            return;
        }

        foreach (var planned in round.Plan.Nodes)
        {
            if (round.Held.Any(held => held.Step.Node == planned.Node))
            {
                calls.After(CreationUs, () => RequestReport(NodeOf(planned.Node), round));
            }
            else
            {
                RequestReport(NodeOf(planned.Node), round);
            }
        }
    }

    private void RequestReport(SimNode node, KeeperRound round) =>
        calls.Call(home, node, Keeper.ReportWaitMs * 1_000L, () => ReadAmongHeld(node, round), report =>
        {
            if (report is not null)
            {
                round.Reports.Add(report);
            }

            if (++round.EndedCount == round.Plan.Nodes.Count)
            {
                WhenRunning(() => Decide(round));
            }
        });

    /// <summary>A held step arrives at the worst moment. Either the report has its uncommitted change, or the report
    /// is outdated at once.</summary>
    private NodeReport? ReadAmongHeld(SimNode node, KeeperRound round)
    {
        var report = round.Held.Count > 0 && _draw.Chance(1, 2) ? Read(node, round) : null;
        foreach (var (leader, step) in round.Held)
        {
            if (NodeOf(leader) == node && node.Core is not null)
            {
                Carry(node, step);
            }
        }

        return report ?? (node.Core is null ? null : Read(node, round));
    }

    private NodeReport Read(SimNode node, KeeperRound round)
    {
        checker?.OnRead(node, round);
        var report = node.Report();
        return report.Replicas.Any(IsUnsettled) && _draw.Chance(1, 3) ? Impatient(report) : report;
    }

    private static bool IsUnsettled(ReplicaReport replica) => replica is { IsLeader: true, IsSettled: false };

    /// <summary>A fault: it makes the keeper request a change while another is in progress, or before the leader has
    /// committed an entry of its term. The leader must refuse it.</summary>
    private static NodeReport Impatient(NodeReport report) => report with
    {
        Replicas = [.. report.Replicas.Select(each => IsUnsettled(each) ? each with { IsChangeable = true } : each)],
    };

    private void Decide(KeeperRound round)
    {
        if (NodeReports.AdmittedIfLeading(Loop) is not { } admitted)
        {
            _isInRounds = false;
            return;
        }

        var orders = _keeper.Decide(round.Plan, admitted, new ClusterReports(round.Reports), Loop.Now);
        checker?.CheckOrders(orders, round);
        run.World.Count(KeeperCounters.Retirements, orders.Retirements.Count);
        run.World.Count(KeeperCounters.Replaced, orders.Replaced.Count);
        orders.Leftovers.ForEach(leftover => calls.Send(home, NodeOf(leftover.Node), () => End(leftover)));
        orders.Replaced.ForEach(rows => calls.Send(
            home, NodeOf(rows.Node), () => NodeOf(rows.Node).DeleteKept(rows.Group)));
        var hasFaults = run.World.NowUs < run.Swarm.FaultsEndUs;
        _held.AddRange(orders.Steps.Where(_ => hasFaults && _draw.Chance(1, HeldEvery)));
        _held.ForEach(held => _keeper.OnRefused(held.Step));
        RequestSteps([.. orders.Steps.Except(_held)]);
        home.Propose(NodeOrders.CommandsOf(orders));
    }

    private void RequestSteps(List<(NodeId Leader, ReconcileStep Step)> steps)
    {
        var left = steps.Count;
        if (left == 0)
        {
            Pause();
        }

        foreach (var (leader, step) in steps)
        {
            calls.Call(home, NodeOf(leader), StepWaitUs, () => Carry(NodeOf(leader), step), isAccepted =>
            {
                if (isAccepted)
                {
                    _keeper.OnAccepted();
                }
                else
                {
                    _keeper.OnRefused(step);
                }

                if (--left == 0)
                {
                    Pause();
                }
            });
        }
    }

    private void Pause() => calls.After(_keeper.PauseMs * 1_000L, () => WhenRunning(BeginRound));

    private bool Carry(SimNode node, ReconcileStep step)
    {
        var before = node.Core!.Engine.Find(step.Group)?.ConfigurationIndex;
        if (!NodeOrders.Carry(node.Loop!, step))
        {
            run.World.Count(KeeperCounters.StepsRefused);
            return false;
        }

        run.World.Trace($"{step.Kind} replica {step.Replica} of group {step.Group} on node {step.Node}");
        run.World.Count(NodeCounters.MembershipChanges, step.Kind == ReconcileKind.TransferLeadership ? 0 : 1);
        checker?.CheckCarried(node, step, before!.Value);
        node.Turn();
        return true;
    }

    private void End(Leftover leftover)
    {
        var node = NodeOf(leftover.Node);
        var replica = node.Core!.Engine.Find(leftover.Group)?.Self;
        if (NodeOrders.End(node.Loop!, leftover))
        {
            run.World.Trace($"node {leftover.Node} ends replica {replica} of group {leftover.Group}");
            run.World.Count(KeeperCounters.LeftoversEnded);
            checker?.CheckNoMember(leftover with { Replica = replica!.Value });
            node.Turn();
        }
    }

    /// <summary>A frozen process continues later, with the reports that it had. An ended one does not.</summary>
    private void WhenRunning(Action action)
    {
        if (home.Loop != Loop)
        {
            return;
        }

        if (home.Core is null)
        {
            calls.After(FrozenPollUs, () => WhenRunning(action));
        }
        else
        {
            action();
        }
    }

    private SimNode NodeOf(NodeId node) => home.All[node.Value - 1];
}
