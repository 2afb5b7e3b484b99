using Microsoft.Extensions.DependencyInjection;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Memory;

namespace TimeMachine.Grains.Tests.Cluster;

public sealed class IdleGrainsTests
{
    [Fact]
    public async Task A_node_keeps_few_activations_for_many_names_and_still_serves_each()
    {
        var limit = new MemoryLimit(512, "a test", IsBinding: true);
        var budget = new MemoryBudget(limit, replicaCount: 1, new Dictionary<MemoryPart, int?>());
        await using var cluster = await SiloCluster.StartAsync(nodeCount: 1, services => services.AddSingleton(budget));
        var management = cluster.Services.Single().GetRequiredService<IGrainFactory>().GetGrain<IManagementGrain>(0);

        var replies = await Task.WhenAll(Enumerable.Range(0, 8).Select(async _ =>
        {
            var codes = new List<string?>();
            for (var database = 0; database < 600; database++)
            {
                codes.Add((await cluster.Client.Routes($"db-{database}").GetAsync("")).Error?.Code);
            }

            return codes;
        }));

        Assert.All(replies.SelectMany(static codes => codes), code => Assert.Equal(ErrorCodes.InvalidRequest, code));
        var poll = new Poll();
        while (await management.GetTotalActivationCount(TestContext.Current.CancellationToken) is > 300 and var count)
        {
            await poll.PauseAsync($"{count} activations");
        }
    }
}
