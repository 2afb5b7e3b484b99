using Orleans.Concurrency;
using Orleans.GrainDirectory;
using Orleans.Placement;
using TimeMachine.Grains.Placement;

namespace TimeMachine.Grains.Recovery;

/// <content>The grain's placement in a silo.</content>
[NodePinned]
[GrainDirectory(EmptyDirectory.Name)]
[Immovable]
[Reentrant]
internal sealed partial class NodeRecoveryGrain
{
    public override Task OnActivateAsync(CancellationToken cancellationToken) =>
        local.CheckHomeAsync(this.GetPrimaryKeyString());
}
