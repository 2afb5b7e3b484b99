using Orleans.TestingHost;

namespace TimeMachine.Clients.Tests.Silos;

/// <summary>Ends a test cluster by killing its silos. An orderly stop can hang while it cancels a call to a silo that
/// has disappeared.</summary>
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
