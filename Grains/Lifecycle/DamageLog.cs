using Microsoft.Extensions.Logging;
using TimeMachine.Core.Log;
using TimeMachine.Core.Loop;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>Logs damaged replicas and failed file operations. Called on the node's thread.</summary>
internal sealed partial class DamageLog(ILogger logger, TimeProvider time, string repairCommand) : INodeObserver
{
    /// <summary>A failed checkpoint is repeated every second, for each vnode. On a slow disk, one store after the
    /// other seems to hang.</summary>
    private static readonly TimeSpan ErrorPause = TimeSpan.FromSeconds(10);

    private long? _tenantsLoggedAt;
    private long? _errorLoggedAt;
    private long? _hangLoggedAt;

    public void OnRecovered(LogRecoveryResult recovered)
    {
        if (recovered.DamageCount > 0 && recovered.Groups.All(static group => group.Status == GroupCondition.Ok))
        {
            LogHarmlessDamage(recovered.DamageCount);
        }
    }

    public void OnLost(ReplicaLoss loss)
    {
        var repair = loss.Repair switch
        {
            ReplicaRepair.FromLog => "Its rows are set aside, and rebuilt from the log.",
            ReplicaRepair.FromSnapshot => "It goes on voting, and keeps its rows until the leader has sent new ones.",
            ReplicaRepair.FromPeers => "Its rows are kept until the other nodes have rebuilt it.",
            ReplicaRepair.None => $"It may be the only copy of {NameOf(loss.Group)}, so it is stopped and its files "
                + $"are kept. If no other node has a copy, run: {repairCommand}",
            _ => throw new ArgumentOutOfRangeException(nameof(loss), loss.Repair, "not a known repair"),
        };
        LogLost(loss.Replica.Value, loss.Group.Value, loss.Reason, repair);
    }

    public void OnIdentityDerived() => LogIdentityDerived();

    public void OnReplaced(GroupId group) => LogReplaced(group.Value);

    public void OnKept(GroupId group, ReplicaId replica) => LogKept(group.Value, replica.Value);

    public void OnDiskError(GroupId group, Exception failure)
    {
        if (IsPauseOver(ref _errorLoggedAt))
        {
            LogDiskError(group.Value, failure.Message);
        }
    }

    public void OnStoreHangs(GroupId group)
    {
        if (IsPauseOver(ref _hangLoggedAt))
        {
            LogHangingStore(group.Value);
        }
    }

    public void OnLogDamaged(int slot, int offset) => LogDamagedLog(slot, offset);

    public void OnSkipped(string pass, string part, string reason) => LogSkipped(pass, part, reason);

    public void OnIndexFull(bool isFull)
    {
        if (isFull)
        {
            LogIndexFull();
        }
    }

    public void OnTenantMemoryFull()
    {
        if (IsPauseOver(ref _tenantsLoggedAt))
        {
            LogTenantMemoryFull();
        }
    }

    /// <summary>Begins the next pause if the last one is over.</summary>
    private bool IsPauseOver(ref long? loggedAt)
    {
        if (loggedAt is { } at && time.GetElapsedTime(at) < ErrorPause)
        {
            return false;
        }

        loggedAt = time.GetTimestamp();
        return true;
    }

    private static string NameOf(GroupId group) => group.IsSystem ? "the system group" : $"vnode {group.VNode.Value}";

    [LoggerMessage(LogLevel.Error, "The indexes of the job stores fill their part of the memory, so the node refuses "
        + "new jobs. Raise its memory limit, or add nodes. See docs/capacity.md.")]
    private partial void LogIndexFull();

    [LoggerMessage(LogLevel.Error, "Databases, routes, keys and lanes fill their part of the memory, so the node "
        + "refuses new jobs. Raise its memory limit, or delete unused ones. See docs/capacity.md.")]
    private partial void LogTenantMemoryFull();

    [LoggerMessage(LogLevel.Error, "Replica {Replica:x16} of group {Group} is damaged or lost: {Reason}. {Repair}")]
    private partial void LogLost(ulong replica, int group, string reason, string repair);

    [LoggerMessage(LogLevel.Error, "The log file {Slot:D5}.log is damaged at byte {Offset}. The node writes its log "
        + "again. Check the disk, and replace it if this recurs. See docs/stored-data.md.")]
    private partial void LogDamagedLog(int slot, int offset);

    [LoggerMessage(LogLevel.Warning, "The log is damaged in {Count} places, but no record there is still needed. The "
        + "node writes its log again. Check the disk, and replace it if this recurs. See docs/stored-data.md.")]
    private partial void LogHarmlessDamage(int count);

    [LoggerMessage(LogLevel.Warning, "The file 'identity' is damaged or missing. The node writes it again from its log "
        + "and its job stores. Check the disk. See docs/stored-data.md.")]
    private partial void LogIdentityDerived();

    [LoggerMessage(LogLevel.Warning, "The {Pass} has skipped {Part}, and is repeated later: {Reason}. Check the disk "
        + "and its free space. See docs/stored-data.md.")]
    private partial void LogSkipped(string pass, string part, string reason);

    [LoggerMessage(LogLevel.Information, "The lost replica of group {Group} is replaced. Its old rows are deleted.")]
    private partial void LogReplaced(int group);

    [LoggerMessage(LogLevel.Warning, "Group {Group} was recovered. The rows of its old replica {Replica:x16} are kept, "
        + "because they may be the only copy of some jobs. See docs/repair.md.")]
    private partial void LogKept(int group, ulong replica);

    [LoggerMessage(LogLevel.Error,
        "A file operation for group {Group} failed. Nothing was deleted, and the node tries again: {Reason}")]
    private partial void LogDiskError(int group, string reason);

    [LoggerMessage(LogLevel.Error,
        "A read or write for group {Group} hangs. Other nodes take over this node's vnodes if they can. If it does not "
        + "end, check the disk, and restart the node.")]
    private partial void LogHangingStore(int group);
}
