using Orleans.Concurrency;
using Orleans.GrainDirectory;
using Orleans.Placement;
using TimeMachine.Grains.Placement;

namespace TimeMachine.Grains.Lifecycle;

/// <content>The grain's placement in a silo.</content>
[NodePinned]
[GrainDirectory(EmptyDirectory.Name)]
[KeepAlive]
[Immovable]
[Reentrant]
internal sealed partial class NodeGrain
{
    public override Task OnActivateAsync(CancellationToken cancellationToken) =>
        local.CheckHomeAsync(this.GetPrimaryKeyString());
}
