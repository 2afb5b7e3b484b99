using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Log;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Core.Replication;
using TimeMachine.Simulation.Disk;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Nodes;

/// <summary>The files of a node that only its scrubs read, and the bits that flip there. Checks the rule
/// <c>damage-unnoticed</c>: a node that runs for several periods finds each flipped bit. Also makes replicas
/// diverge, and checks the rule <c>divergence-unnoticed</c>.</summary>
internal sealed class ColdFiles(World world, SimHost host, ISimRowDisk rows) : IScrubDisk
{
    public const long UnnoticedUsMax = 120_000_000;

    private const long DivergedUsMax = 60_000_000;

    /// <summary>The size of a store that is only in memory. A step reads one page.</summary>
    private const int PageCount = 6;

    private const int PageBytes = 4_096;
    private static readonly Counter Flipped = Counter.Reach("bits flipped in cold files");
    private static readonly Counter Diverged = Counter.Reach("replicas diverged");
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

    /// <summary>Gives a replica other content hashes than its peers have. Its rows stay right, because the other
    /// checkers rely on them: see <see cref="Falsify"/>.</summary>
    public void Diverge(GroupId group, ReplicaId replica)
    {
        _flips[group] = new Flip(replica, Page: null, static () => true);
        _touched.Add(group);
        world.Count(Diverged);
        world.Trace($"the replica of group {group} on node {host.Address} diverges");
    }

    /// <summary>Changes the hashes that a diverged replica sends or receives, so that both sides see a difference.
    /// </summary>
    public ReadOnlyMemory<byte> Falsify(ReadOnlyMemory<byte> bytes)
    {
        if (_flips.Count == 0 || NodeMessage.TryDecode(bytes, out var message) != ErrorCode.None
            || message.Kind != NodeMessageKind.HashResponse
            || _flips.GetValueOrDefault(message.Group) is not { Page: null })
        {
            return bytes;
        }

        var right = ContentMarks.Decode(message.Body.Span)!;
        var wrong = right.Marks.Select(mark => mark with { Hash = mark.Hash ^ (UInt128.One << host.Address) });
        return (message with { Body = (right with { Marks = [.. wrong] }).Encode() }).Encode(new ByteWriter());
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

    /// <summary>Counts time in which the node has run with working disks. A comparison also needs a majority without
    /// this node, which is certain only if <paramref name="isCalm"/>.</summary>
    public void Age(NodeCore core, long us, bool isCalm)
    {
        foreach (var (group, flip) in _flips.ToList())
        {
            var isInUse = core.Find(group) is { IsDamaged: false } replica && replica.Id == flip.Replica;
            var mayFind = flip.Page is not null || (isCalm && core.Engine.Find(group)?.Configuration.VoterCount >= 3);
            flip.UnnoticedUs += isInUse && mayFind ? us : 0;
            if (!flip.IsThere())
            {
                _flips.Remove(group);
            }
            else if (flip is { Page: null, UnnoticedUs: > DivergedUsMax })
            {
                world.Violate("divergence-unnoticed", $"node {host.Address} still uses wrong rows of group {group}");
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

    public byte[]? ReadProgress()
    {
        host.DiskErrors.Meet(DiskUses.Identity);
        return _progress;
    }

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

    /// <summary>Without a page, the bit has flipped in memory, so all checksums are right.</summary>
    private sealed record Flip(ReplicaId Replica, int? Page, Func<bool> IsThere)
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
