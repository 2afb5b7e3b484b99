using Orleans.TestingHost;

namespace TimeMachine.Clients.Tests.Silos;

/// <summary>Ends a test cluster by killing its silos. Beside a silo that has vanished, an orderly stop can wait for
/// ever to cancel a call there.</summary>
internal sealed class KilledSilos(InProcessTestCluster cluster) : IAsyncDisposable
{
    public InProcessTestCluster Cluster => cluster;

    public async ValueTask DisposeAsync()
    {
        foreach (var silo in cluster.Silos.Where(static silo => silo.IsActive).ToList())
        {
            await cluster.KillSiloAsync(silo);
        }

        await cluster.DisposeAsync();
    }
}
