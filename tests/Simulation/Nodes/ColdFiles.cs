using TimeMachine.Core.Jobs;
using TimeMachine.Core.Log;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Core.Replication;
using TimeMachine.Simulation.Disk;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Nodes;

/// <summary>The files of a node that only its scrubs read, and the bits that flip there. Checks the rule
/// <c>damage-unnoticed</c>: a node that runs for several periods finds each flipped bit.</summary>
internal sealed class ColdFiles(World world, SimHost host, ISimRowDisk rows) : IScrubDisk
{
    public const long UnnoticedUsMax = 120_000_000;

    /// <summary>The size of a store that is only in memory. A step reads one page.</summary>
    private const int PageCount = 6;

    private const int PageBytes = 4_096;
    private static readonly Counter Flipped = Counter.Reach("bits flipped in cold files");
    private static readonly Counter Wiped = Counter.Reach("slots of the log wiped");
    private readonly Dictionary<GroupId, Flip> _flips = [];
    private readonly HashSet<GroupId> _touched = [];
    private byte[]? _progress;

    /// <summary>Periods that fit into a run several times.</summary>
    public static ScrubOptions Options { get; } = new() { PeriodMs = 20_000, ErasureMs = 200_000, StepBytes = 8_192 };

    /// <summary>The other runs keep their logs for as long as the product does between two erasures.</summary>
    public static bool AreScrubbed(ulong seed) => seed % 3 == 1;

    public bool IsDamaged(GroupId group) => _flips.ContainsKey(group);

    public bool WasDamaged(GroupId group) => _touched.Contains(group);

    /// <summary>Flips a bit that no request reads.</summary>
    public void FlipIn(GroupId group, ReplicaId replica, int draw)
    {
        if (rows.FlipCold(group, replica) is { } isThere)
        {
            _flips[group] = new Flip(replica, draw % PageCount, isThere);
            _touched.Add(group);
            world.Count(Flipped);
            world.Trace($"node {host.Address} flips a cold bit of group {group}");
        }
    }

    /// <summary>Called when a replica's files were deleted, set aside or replaced.</summary>
    public void OnRemoved(GroupId group, ReplicaId replica)
    {
        if (_flips.GetValueOrDefault(group)?.Replica == replica)
        {
            _flips.Remove(group);
        }
    }

    /// <summary>Begins with an empty disk.</summary>
    public void Forget()
    {
        _flips.Clear();
        _progress = null;
    }

    /// <summary>Counts time in which the node has run with working disks.</summary>
    public void Age(NodeCore core, long us)
    {
        foreach (var (group, flip) in _flips.ToList())
        {
            var isInUse = core.Find(group) is { IsDamaged: false } replica && replica.Id == flip.Replica;
            flip.UnnoticedUs += isInUse ? us : 0;
            if (!flip.IsThere())
            {
                _flips.Remove(group);
            }
            else if (flip.UnnoticedUs > UnnoticedUsMax)
            {
                world.Violate("damage-unnoticed", $"node {host.Address} still uses a damaged file of group {group}");
            }
        }
    }

    /// <summary>Returns the files of a store. <paramref name="real"/> is null if its rows are only in memory.</summary>
    public IStoreFiles FilesOf(GroupId group, ReplicaId replica, IStoreFiles? real) =>
        new StoreFiles(host.DiskErrors, real, () => PageOfFlip(group, replica));

    public byte[]? ReadProgress() => _progress;

    public void WriteProgress(byte[] progress)
    {
        host.DiskErrors.Meet(DiskUses.Identity);
        _progress = progress;
    }

    public bool TryReadLog(in LogLocation location, Span<byte> into)
    {
        host.DiskErrors.Meet(DiskUses.LogRead);
        return host.LogDisk.TryRead(location.Slot, location.Offset, into[..location.Length]);
    }

    public void WipeSlot(int slot)
    {
        host.DiskErrors.Meet(DiskUses.Removal);
        host.LogDisk.WipeSlot(slot);
        world.Count(Wiped);
    }

    private int? PageOfFlip(GroupId group, ReplicaId replica) =>
        _flips.TryGetValue(group, out var flip) && flip.Replica == replica ? flip.Page : null;

    private sealed record Flip(ReplicaId Replica, int Page, Func<bool> IsThere)
    {
        public long UnnoticedUs { get; set; }
    }

    private sealed class StoreFiles(PassingErrors errors, IStoreFiles? real, Func<int?> damagedPage) : IStoreFiles
    {
        public long Bytes => real?.Bytes ?? (PageCount * PageBytes);

        public ScrubStep Scrub(ScrubPlace from, int bytesMax)
        {
            errors.Meet(DiskUses.RowRead);
            if (real is not null)
            {
                return real.Scrub(from, bytesMax);
            }

            return damagedPage() == from.Offset
                ? throw new RowsDamagedException($"page {from.Offset} is not what was written")
                : new ScrubStep(from.Offset + 1 < PageCount ? new ScrubPlace(1, from.Offset + 1) : null, PageBytes);
        }

        public bool TryErase(PurgeFilter floors)
        {
            errors.Meet(DiskUses.Checkpoint);
            return real?.TryErase(floors) ?? true;
        }
    }
}
