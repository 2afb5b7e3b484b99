using Orleans.TestingHost;
using TimeMachine.Orleans;
using TimeMachine.Testing;

namespace Auctions;

public class AuctionTests
{
    [Fact]
    public async Task A_late_bid_extends_the_auction()
    {
        await using var timeMachine = await TimeMachineTestServer.StartAsync();
        var builder = new InProcessTestClusterBuilder(initialSilosCount: 2);
        builder.ConfigureSilo((_, silo) =>
        {
            silo.AddMemoryGrainStorageAsDefault().AddTimeMachine().AddGrainJob<Close>();
            timeMachine.AddTo(silo.Services);
            silo.Services.UseTimeProviderForBackgroundAreas(TimeProvider.System);
        });
        await using var silos = builder.Build();
        await silos.DeployAsync();
        await timeMachine.ConnectWorkersAsync(silos.Silos[0].ServiceProvider);
        var vase = silos.Client.GetGrain<IAuction>("vase");

        await vase.BidAsync(100);
        await timeMachine.AdvanceAsync(TimeSpan.FromSeconds(9));
        await vase.BidAsync(120);
        await timeMachine.AdvanceAsync(TimeSpan.FromSeconds(9));
        Assert.False((await vase.ReadAsync()).IsClosed);

        await timeMachine.AdvanceAsync(TimeSpan.FromSeconds(1));
        Assert.Equal(new Lot(120, IsClosed: true), await vase.ReadAsync());
    }
}
