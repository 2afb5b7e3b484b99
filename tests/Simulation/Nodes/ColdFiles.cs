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
internal sealed class ColdFiles(World world, SimHost host, ISimRowDisk rows, bool spansMonths) : IScrubDisk
{
    public const long UnnoticedUsMax = 120_000_000;

    /// <summary>The product's period of a week, and a day for the pass itself.</summary>
    public const long UnnoticedUsMaxInMonths = 8 * TimeSpan.MicrosecondsPerDay;

    private const long DivergedUsMax = 60_000_000;

    /// <summary>The size of a store that is only in memory. A step of <see cref="Options"/> reads one page.
    /// </summary>
    private const int PageCount = 6;

    private const int PageBytes = 4_096;
    private static readonly Counter Flipped = Counter.Reach("bits flipped in cold files");
    private static readonly Counter FoundAgain = Counter.Reach("flipped bits found again by a start");
    private static readonly Counter Diverged = Counter.Reach("replicas diverged");
    private static readonly Counter Wiped = Counter.Reach("slots of the log wiped");
    private readonly Dictionary<GroupId, Flip> _flips = [];
    private readonly HashSet<GroupId> _touched = [];
    private byte[]? _progress;

    /// <summary>Periods that fit into a run several times.</summary>
    public static ScrubOptions Options { get; } = new() { PeriodMs = 20_000, ErasureMs = 200_000, StepBytes = 8_192 };

    /// <summary>The other runs keep their logs for as long as the product does between two erasures.</summary>
    public static bool AreScrubbed(ulong seed) => seed % 3 == 1;

    /// <summary>Whether the next step of a scrub in a store meets a transient error. Random faults rarely hit one.
    /// </summary>
    public bool FailsNextStep { get; set; }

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

    /// <summary>Keeps the mark that the product writes into a store which it has found damaged.</summary>
    public void Mark(GroupId group, ReplicaId replica)
    {
        if (PageOfFlip(group, replica) is not null)
        {
            _flips[group].IsMarked = true;
        }
    }

    /// <summary>A start reads all files of a marked store, and so finds its flipped bit again.</summary>
    public void ReadIfMarked(GroupId group, ReplicaId replica)
    {
        if (PageOfFlip(group, replica) is { } page && _flips[group] is { IsMarked: true } flip && flip.IsThere())
        {
            world.Count(FoundAgain);
            throw new RowsDamagedException($"page {page} is not what was written");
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
            else if (flip.Page is null && flip.UnnoticedUs > (spansMonths ? UnnoticedUsMaxInMonths : DivergedUsMax))
            {
                world.Violate("divergence-unnoticed", $"node {host.Address} still uses wrong rows of group {group}");
            }
            else if (flip.UnnoticedUs > (spansMonths ? UnnoticedUsMaxInMonths : UnnoticedUsMax))
            {
                world.Violate("damage-unnoticed", $"node {host.Address} still uses a damaged file of group {group}");
            }
        }
    }

    /// <summary>Returns the files of a store. <paramref name="real"/> is null if its rows are only in memory.</summary>
    public IStoreFiles FilesOf(GroupId group, ReplicaId replica, IStoreFiles? real) =>
        new StoreFiles(this, real, () => PageOfFlip(group, replica));

    /// <summary>In a run that spans months, the flipped bits are in rows, so a snapshot finds them too.</summary>
    public IRowSnapshot Watch(IRowSnapshot snapshot, GroupId group, ReplicaId replica) =>
        spansMonths && PageOfFlip(group, replica) is not null ? new DamagedSnapshot(snapshot) : snapshot;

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

    private void MeetStep()
    {
        host.DiskErrors.Meet(DiskUses.RowRead);
        if (FailsNextStep)
        {
            FailsNextStep = false;
            throw new PassingErrorException(DiskUses.RowRead);
        }
    }

    private void MeetErasure() => host.DiskErrors.Meet(DiskUses.Checkpoint);

    private int? PageOfFlip(GroupId group, ReplicaId replica) =>
        _flips.TryGetValue(group, out var flip) && flip.Replica == replica ? flip.Page : null;

    /// <summary>Without a page, the bit has flipped in memory, so all checksums are right.</summary>
    private sealed record Flip(ReplicaId Replica, int? Page, Func<bool> IsThere)
    {
        public long UnnoticedUs { get; set; }

        public bool IsMarked { get; set; }
    }

    private sealed class DamagedSnapshot(IRowSnapshot rows) : IRowSnapshot
    {
        public bool TryRead(out StoredRow row) => throw new RowsDamagedException("a page is not what was written");

        public void Dispose() => rows.Dispose();
    }

    private sealed class StoreFiles(ColdFiles cold, IStoreFiles? real, Func<int?> damagedPage) : IStoreFiles
    {
        public long Bytes => real?.Bytes ?? (PageCount * PageBytes);

        public ScrubStep Scrub(ScrubPlace from, int bytesMax)
        {
            cold.MeetStep();
            if (real is not null)
            {
                return real.Scrub(from, bytesMax);
            }

            var end = Math.Min(PageCount, from.Offset + (bytesMax / Options.StepBytes));
            if (damagedPage() is { } page && page >= from.Offset && page < end)
            {
                throw new RowsDamagedException($"page {page} is not what was written");
            }

            return new ScrubStep(end < PageCount ? new ScrubPlace(1, end) : null, (end - from.Offset) * PageBytes);
        }

        public void Probe() => real?.Probe();

        public bool TryErase(PurgeFilter floors)
        {
            cold.MeetErasure();
            return real?.TryErase(floors) ?? true;
        }
    }
}
