using Microsoft.Extensions.DependencyInjection;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Grains.Tests.Cluster;

[Extended]
public sealed class PlanAnnouncementTests
{
    [Fact]
    public async Task A_change_of_the_plan_is_announced_to_each_node()
    {
        await using var silos = await SiloCluster.StartAsync(nodeCount: 3);
        var nodes = silos.Services.Select(services => services.GetRequiredService<LocalNode>()).ToList();
        var grain = silos.Services.First().GetRequiredService<IGrainFactory>().GetGrain<IPlanGrain>(0);
        var poll = new Poll();
        while (!nodes.TrueForAll(node => node.Plan?.Level == FeatureLevel.Newest.Value))
        {
            await poll.PauseAsync("The plan does not get the level.");
        }

        var before = (await grain.ReadAsync())!;

        await grain.RecordBackupAsync();

        while (nodes.Exists(node => MaySkip(node.PlanNews, before)))
        {
            await poll.PauseAsync("A node does not know that the plan has changed.");
        }
    }

    /// <summary>It tries twice, because one of ten reads is never skipped.</summary>
    private static bool MaySkip(PlanNews news, ClusterPlan plan)
    {
        news.OnChecked(plan.Revision);
        return Enumerable.Range(0, 2).Any(_ => news.TrySkip(plan.Revision));
    }
}
