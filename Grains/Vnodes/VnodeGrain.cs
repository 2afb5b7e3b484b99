using System.Globalization;
using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using Orleans.GrainDirectory;
using Orleans.Placement;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Cluster;
using TimeMachine.Core.Encoding;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Placement;

namespace TimeMachine.Grains.Vnodes;

/// <summary>Holds the handle of one replica and of its ZoneTree partition, and serves the replica's calls, membership
/// steps and status. <see cref="VnodeActivations"/> keeps it active while the replica is open.</summary>
/// <remarks>The node's thread does the work. Calls from this node, and small calls that arrive by a peer link, go to
/// that thread directly.</remarks>
[NodePinned]
[GrainDirectory(EmptyDirectory.Name)]
[KeepAlive]
[Immovable]
[Reentrant]
internal sealed partial class VnodeGrain(LocalNode local, ILogger<VnodeGrain> log) : Grain, IVnodeGrain
{
    /// <summary>Without a replica, the grain deactivates once it has had no call for this long. Orleans rejects a call
    /// that meets several deactivations in a row, and its caller could not know that it had no effect.</summary>
    private static readonly TimeSpan IdleMax = TimeSpan.FromSeconds(1);

    private GroupId _group;
    private ReplicaHandle? _replica;
    private IGrainTimer? _idle;
    private bool _isActivated;

    /// <summary>The group that the grain's key names. A node without a silo sets it.</summary>
    public GroupId Group { init => _group = value; }

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        var key = this.GetPrimaryKeyString();
        var number = int.Parse(PinnedKey.NameOf(key), NumberStyles.None, CultureInfo.InvariantCulture);
        _group = new GroupId(number);
        _isActivated = true;
        return local.CheckHomeAsync(key);
    }

    public Task AttachAsync()
    {
        FindReplica();
        return Task.CompletedTask;
    }

    public async Task<Immutable<byte[]>> CallAsync(Immutable<byte[]> call)
    {
        // Without a replica, the node refuses the call. It knows whether the replica is absent or damaged.
        var replica = FindReplica();
        var reply = local.Host is not { } host ? CallReply.Of(ErrorCode.NotLeader)
            : CallCodec.ReadCall(call.Value, local.LevelMax) is not { } read ? CallReply.Of(ErrorCode.MalformedFormat)
            : (await (replica?.CallAsync(read) ?? host.CallAsync(_group, read))).Reply;
        var writer = new ByteWriter();
        CallCodec.Write(writer, reply);
        return new Immutable<byte[]>(writer.Written.ToArray());
    }

    public async Task<bool> StepAsync(GroupStep step) =>
        FindReplica() is { } replica && await replica.StepAsync(step.For(_group));

    public async Task<bool> EndAsync(ulong replica, long term, long commitIndex)
    {
        var leftover = new Leftover(local.Self, _group, new(replica), new(term), new(commitIndex));

        // This call only schedules the deactivation. The host ends the replica, because one without rows has no handle.
        FindReplica();
        var isEnded = local.Host is { } host && await host.EndAsync(leftover);
        if (isEnded)
        {
            LogEnded(replica, _group.Value);
        }

        return isEnded;
    }

    public async Task<OpenReplica?> ReadStatusAsync() =>
        FindReplica() is { } replica ? await replica.ReadStatusAsync(local.Name) : null;

    /// <summary>Returns the handle of the open replica. If there is none, schedules the deactivation.</summary>
    private ReplicaHandle? FindReplica()
    {
        if (_replica is not { IsOpen: true })
        {
            _replica = local.Host?.Replicas.Find(_group);
        }

        _idle?.Dispose();
        _idle = _replica is null && _isActivated
            ? this.RegisterGrainTimer(DeactivateAsync, IdleMax, Timeout.InfiniteTimeSpan)
            : null;
        return _replica;
    }

    private Task DeactivateAsync()
    {
        if (_replica is null)
        {
            DeactivateOnIdle();
        }

        return Task.CompletedTask;
    }

    [LoggerMessage(LogLevel.Debug, "Removing replica {Replica:x}: it is no longer a member of group {Group}.")]
    private partial void LogEnded(ulong replica, int group);
}
