namespace TimeMachine.Core.Node;

/// <summary>Detects that the node waits for its data disk, and that the disk or one store makes no progress.</summary>
/// <remarks>See docs/adr/0056-a-stuck-vnode-leaves-room.md.</remarks>
internal sealed class DataDiskWatch(ReplicaSet replicas)
{
    private const int StallMs = 5_000;

    /// <summary>A write that delays nothing may make no progress for this long, because the sync of a large file is
    /// slow.</summary>
    private const int HarmlessStallMs = 30_000;

    private const int WriteCheckMs = 500;

    /// <summary>The open reads for due jobs, calls and committed entries, oldest first.</summary>
    private readonly LinkedList<Stall> _urgentReads = new();

    /// <summary>The other open reads, oldest first.</summary>
    private readonly LinkedList<Stall> _bulkReads = new();

    private readonly Dictionary<GroupId, (long Progress, MonoMs Since)> _writes = [];
    private Stall? _oldestWriteStall;
    private MonoMs _nextWriteCheck;
    private MonoMs? _shortSince;
    private MonoMs? _fullSince;

    /// <summary>The group whose read or write hangs. If there are several, it is only one of them.</summary>
    public GroupId? Hanging => Checkpoints.Hanging;

    public bool HasOpenReads => _urgentReads.Count + _bulkReads.Count > 0;

    private CheckpointPolicy Checkpoints => replicas.Checkpoints;

    public bool IsStalled(MonoMs now) => Hanging is not null || AreCheckpointsStalled(now);

    /// <summary>Whether a stall keeps the node from applying the entries of the system group.</summary>
    public bool StopsSystemGroup(MonoMs now) =>
        Blocks(GroupId.System) || (Checkpoints.IsFull && AreCheckpointsStalled(now));

    /// <inheritdoc cref="CheckpointPolicy.IsBlocked"/>
    public bool Blocks(GroupId group) => Checkpoints.IsBlocked(group);

    /// <summary>Returns how long jobs or calls have been waiting for a read, or for a checkpoint to free memory, in ms.
    /// </summary>
    public long JobWaitMs(MonoMs now)
    {
        var memoryMs = _fullSince is { } since ? Math.Min(now - since, now - Checkpoints.LastEndedAt) : 0;
        return Math.Max(memoryMs, _urgentReads.First?.Value is { } oldest ? now - oldest.Since : 0);
    }

    public void Advance(MonoMs now)
    {
        _fullSince = Checkpoints.IsFull ? _fullSince ?? now : null;
        var isShort = Checkpoints.IsShort || Checkpoints.IsFull;
        _shortSince = isShort ? _shortSince ?? now : null;
        if (now >= _nextWriteCheck)
        {
            _nextWriteCheck = now + WriteCheckMs;
            CheckWrites(now);
        }

        Checkpoints.Hanging =
            FindHangingWrite(now, isShort) ?? FindHangingRead(_urgentReads, now) ?? FindHangingRead(_bulkReads, now);
    }

    /// <returns>The argument for <see cref="OnReadEnded"/>.</returns>
    public LinkedListNode<Stall> OnReadBegun(GroupId group, FetchPriority priority, MonoMs now) =>
        (priority == FetchPriority.Bulk ? _bulkReads : _urgentReads).AddLast(new Stall(group, now));

    public static void OnReadEnded(LinkedListNode<Stall> read) => read.List!.Remove(read);

    private static GroupId? FindHangingRead(LinkedList<Stall> reads, MonoMs now) =>
        reads.First?.Value is { } oldest && now - oldest.Since > StallMs ? oldest.Group : null;

    private GroupId? FindHangingWrite(MonoMs now, bool isShort)
    {
        if (_oldestWriteStall is not { } write)
        {
            return null;
        }

        var isHarmful = isShort || write.Group == Hanging || Checkpoints.UsesHalf(write.Group);
        return now - write.Since > (isHarmful ? StallMs : HarmlessStallMs) ? write.Group : null;
    }

    private void CheckWrites(MonoMs now)
    {
        _oldestWriteStall = null;
        foreach (var replica in replicas.InOrder)
        {
            if (replica.Store.WriteProgress is not { } progress)
            {
                _writes.Remove(replica.Group);
                continue;
            }

            var isStill = _writes.TryGetValue(replica.Group, out var last) && last.Progress == progress;
            var since = isStill ? last.Since : now;
            _writes[replica.Group] = (progress, since);
            if (_oldestWriteStall is not { } oldest || since < oldest.Since)
            {
                _oldestWriteStall = new Stall(replica.Group, since);
            }
        }
    }

    /// <summary>A long checkpoint delays nothing while memory is free.</summary>
    private bool AreCheckpointsStalled(MonoMs now) =>
        _shortSince is { } since && now - since > StallMs && now - Checkpoints.LastEndedAt > StallMs;

    /// <summary>A read or write of a group, and the time of its last progress.</summary>
    internal readonly record struct Stall(GroupId Group, MonoMs Since);
}
