using Orleans.Concurrency;
using Orleans.GrainDirectory;
using Orleans.Placement;
using TimeMachine.Grains.Placement;

namespace TimeMachine.Grains.RaftLog;

/// <content>The grain's placement in a silo.</content>
[NodePinned]
[GrainDirectory(EmptyDirectory.Name)]
[KeepAlive]
[Immovable]
[Reentrant]
internal sealed partial class RaftLogGrain
{
    public override Task OnActivateAsync(CancellationToken cancellationToken) =>
        local.CheckHomeAsync(this.GetPrimaryKeyString());
}
