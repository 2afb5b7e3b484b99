using Orleans.GrainDirectory;

namespace TimeMachine.Grains.Placement;

/// <summary>Stores nothing, because <see cref="NodePinnedDirector"/> locates grains by their keys.</summary>
internal sealed class EmptyDirectory : IGrainDirectory
{
    public const string Name = "none";

    public Task<GrainAddress?> Register(GrainAddress address) => Task.FromResult<GrainAddress?>(address);

    public Task Unregister(GrainAddress address) => Task.CompletedTask;

    public Task<GrainAddress?> Lookup(GrainId grainId) => Task.FromResult<GrainAddress?>(null);

    public Task UnregisterSilos(List<SiloAddress> siloAddresses) => Task.CompletedTask;
}
