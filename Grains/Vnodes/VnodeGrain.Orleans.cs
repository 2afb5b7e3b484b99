using System.Globalization;
using Orleans.Concurrency;
using Orleans.GrainDirectory;
using Orleans.Placement;
using TimeMachine.Grains.Placement;

namespace TimeMachine.Grains.Vnodes;

/// <content>The grain's placement and lifetime in a silo.</content>
[NodePinned]
[GrainDirectory(EmptyDirectory.Name)]
[KeepAlive]
[Immovable]
[Reentrant]
internal sealed partial class VnodeGrain
{
    /// <summary>Without a replica, the grain deactivates once it has had no call for this long. Orleans rejects a call
    /// that meets several deactivations in a row, and its caller could not know that it had no effect.</summary>
    private static readonly TimeSpan IdleMax = TimeSpan.FromSeconds(1);

    private IGrainTimer? _idle;
    private bool _isActivated;

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        var key = this.GetPrimaryKeyString();
        var number = int.Parse(PinnedKey.NameOf(key), NumberStyles.None, CultureInfo.InvariantCulture);
        _group = new GroupId(number);
        _isActivated = true;
        return local.CheckHomeAsync(key);
    }

    partial void ScheduleDeactivation()
    {
        _idle?.Dispose();
        _idle = _replica is null && _isActivated
            ? this.RegisterGrainTimer(DeactivateAsync, IdleMax, Timeout.InfiniteTimeSpan)
            : null;
    }

    private Task DeactivateAsync()
    {
        if (_replica is null)
        {
            DeactivateOnIdle();
        }

        return Task.CompletedTask;
    }
}
