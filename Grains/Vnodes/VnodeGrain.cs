using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Cluster;
using TimeMachine.Core.Encoding;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Vnodes;

/// <summary>Holds the handle of one replica and of its ZoneTree partition, and serves the replica's calls, membership
/// steps and status. <c>VnodeActivations</c> keeps it active while the replica is open.</summary>
/// <remarks>The node's thread does the work. Calls from this node, and small calls that arrive by a peer link, go to
/// that thread directly.</remarks>
internal sealed partial class VnodeGrain(LocalNode local, ILogger<VnodeGrain> log) : Grain, IVnodeGrain
{
    private GroupId _group;
    private ReplicaHandle? _replica;

    /// <summary>The group that the grain's key names. A node without a silo sets it.</summary>
    public GroupId Group { init => _group = value; }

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

        ScheduleDeactivation();
        return _replica;
    }

    partial void ScheduleDeactivation();

    [LoggerMessage(LogLevel.Debug, "Removing replica {Replica:x}: it is no longer a member of group {Group}.")]
    private partial void LogEnded(ulong replica, int group);
}
