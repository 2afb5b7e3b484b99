using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.RaftLog;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>Reads the plan within a second of a change, and passes it to the links and the router.</summary>
/// <remarks>A node that runs alone makes all changes itself, so it misses no announcement, and needs no timer.
/// </remarks>
internal sealed class PlanLoop(
    LocalNode local,
    PlanClient plans,
    PeerLinks peers,
    LocalRouter router,
    NodeExit exit,
    StartingPace pace,
    Readiness readiness,
    NodeServiceOptions options,
    TimeProvider time) : IBackgroundLoop
{
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(1);

    public async Task RunAsync(NodeHost host, CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(pace.PauseOf(Every), time);
        while (await timer.WaitForNextTickAsync(stopping))
        {
            var used = local.Plan!;
            if (options.Use != NodeUse.Cluster && readiness.IsReady(out _))
            {
                timer.Period = Timeout.InfiniteTimeSpan;
                await host.WaitForNewsAsync(LoneRest.TimeMax, () => local.PlanNews.HasNewer(used.Revision))
                    .WaitAsync(stopping);
            }

            if (!local.PlanNews.TrySkip(used.Revision))
            {
                await plans.RefreshAsync(Adopt, stopping);
            }

            timer.UsePeriod(pace.PauseOf(Every));
        }
    }

    private void Adopt(ClusterPlan plan)
    {
        exit.EndIfTooOld(plan.Level);
        if (plan.ForgottenIds.Contains(local.Self.Value))
        {
            exit.Refuse(new InvalidOperationException(
                $"The cluster has forgotten the node with the id {local.Self.Value}, which '{local.Name}' has. Start "
                + "this node with empty directories."));
            return;
        }

        if (PlanMerge.FindContested(local.Plan!, plan) is { } node)
        {
            // The links and the node's thread keep their ids for the life of the process.
            exit.Refuse(new InvalidOperationException(
                $"'{node.Name}' got the id {node.Id} from a restored SQL database, but the cluster had assigned it "
                + "differently. Start this node again."));
            return;
        }

        local.Host?.RaiseGenerations(plan.Generations);
        peers.Learn(plan);
        local.Plan = plan;
        router.Current!.OnMap(PlanChange.MapOf(plan));
    }
}
