using System.IO.Hashing;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs;

/// <summary>The state machine of a vnode. It applies each <see cref="JobCommand"/> of the log, and serves reads. The
/// same entries give the same rows, answers and effects on every replica.</summary>
public sealed partial class JobStateMachine : IStateMachine
{
    private const byte MetaVersion = 3;
    private const int ExpiredRowsPerEntry = 32;
    private readonly IRowStore _store;
    private readonly ApplyContext _vnode;
    private readonly ByteWriter _floorsWriter = new();

    private JobStateMachine(IRowStore store, JobOptions options) =>
        (_store, _vnode) = (store, new ApplyContext(store, options));

    public LogIndex Applied => _vnode.Applied;

    public UInt128 ContentHash => Jobs.Hash + Schedules.Hash + Operations.Hash + Jobs.Lanes.Hash + HashOfFloors();

    /// <summary>The offset that is added to an entry's log index to form its command numbers. It is 0 unless jobs
    /// were restored from a backup, or the vnode was restarted.</summary>
    public long NumbersAhead => _vnode.NumbersAhead;

    /// <summary>The last applied index plus <see cref="NumbersAhead"/>.</summary>
    public LogIndex Numbered => Applied + NumbersAhead;

    /// <summary>No waiting job in the due index is due before this time.</summary>
    public UnixMs DueFloor => _vnode.DueFloor;

    /// <summary>The retention cutoffs of finished jobs. A merge may drop the rows that are older.</summary>
    public PurgeFilter PurgeFilter => Jobs.Floors;

    /// <summary>The number of unfinished jobs.</summary>
    public long LiveCount => Jobs.LiveCount;

    /// <summary>The number of finished jobs that are still readable.</summary>
    public long FinishedCount => Jobs.FinishedCount;

    /// <summary>The number of jobs in doubt, which count as finished.</summary>
    public long InDoubtCount => Jobs.InDoubt.Value;

    /// <summary>The size of the keys and rows of all unfinished and readable finished jobs, in bytes.</summary>
    public long RowBytes => Jobs.RowBytes;

    /// <inheritdoc cref="RouteFences.Floor"/>
    public CommandNumber RouteFloor => Fences.Floor;

    internal ApplyContext VNode => _vnode;

    internal RouteFences Fences => _vnode.Fences;

    private JobTable Jobs => _vnode.Jobs;

    /// <summary>Opens the state in a store that is empty, or holds a checkpoint or snapshot.</summary>
    /// <exception cref="InvariantViolationException">The meta row is malformed.</exception>
    public static JobStateMachine Load(IRowStore store, JobOptions options)
    {
        var machine = new JobStateMachine(store, options);
        if (store.TryGet(RowKeys.Meta, out var meta))
        {
            machine.ReadMeta(meta.Span);
            machine.Jobs.Finished.Load();
            machine.Schedules.Load();
            machine.Jobs.Index.Load();
            machine.Operations.Load();
            machine.Jobs.Lanes.Load();
            machine.Jobs.Waits.Load();
            machine.Jobs.InDoubt.Load();
            machine._vnode.Losses.Load();
        }

        return machine;
    }

    public void Apply(LogIndex index, Term term, EntryKind kind, ReadOnlyMemory<byte> payload, ApplyOutput output) =>
        Apply(index, kind, payload, probed: null, output);

    /// <summary>Applies an entry. <paramref name="probed"/> is the result of <see cref="ProbeEntry"/>, if it ran.
    /// </summary>
    internal void Apply(
        LogIndex index,
        EntryKind kind,
        ReadOnlyMemory<byte> payload,
        IReadOnlyList<JobCommand>? probed,
        ApplyOutput output)
    {
        Invariant.Require(index == Applied + 1);
        Invariant.Require(!Probe.IsActive);
        _vnode.Applied = index;
        _vnode.Output = output;
        if (kind != EntryKind.Commands)
        {
            return;
        }

        if (payload.Span is [OldEntry.Mark, ..] && _vnode.Options.ApplyOldEntry is { } applyOld)
        {
            applyOld(_vnode, payload);
            return;
        }

        var commands = probed ?? Decode(payload);
        _vnode.Rules = CommandBatch.RulesOf(payload.Span);
        Jobs.Finished.BeginEntry(_vnode.Rules);
        for (var position = 0; position < commands.Count; position++)
        {
            output.Answers.Add(new CommandAnswer(position, _vnode.Apply(commands[position], position)));
        }

        Jobs.Shrink();
        if (probed is null)
        {
            Jobs.Index.Counters.Expire(Jobs.Floors, ExpiredRowsPerEntry);
        }
    }

    public void WriteCheckpoint()
    {
        var writer = new ByteWriter(1024 + (Jobs.Finished.RecentCount * MinuteSums.EncodedBytes));
        writer.U8(MetaVersion);
        writer.I64(Applied.Value);
        writer.I64(NumbersAhead);
        writer.I64(_vnode.Clock.Now.Value);
        writer.I64(_vnode.Clock.Last.Value);
        writer.I64(DueFloor.Value);
        Jobs.WriteTotals(writer);
        _vnode.Inserts.Write(writer);
        Jobs.WriteRoutes(writer);
        Fences.Write(writer);
        Jobs.WriteClaims(writer);
        Jobs.Databases.Write(writer);
        _vnode.LastRestart.Write(writer);
        _store.Put(RowKeys.Meta, writer.Written);
        Jobs.Finished.WriteCheckpoint();
        Schedules.WriteCheckpoint();
        Jobs.Index.WriteCheckpoint();
        Jobs.Lanes.WriteCheckpoint();
        Jobs.Waits.WriteCheckpoint();
        Jobs.InDoubt.WriteCheckpoint();
    }

    /// <summary>Computes <see cref="ContentHash"/> from all rows, and checks that the indexes agree with them.
    /// </summary>
    public UInt128 RecomputeContentHash() => HashOfFloors() + new RowAudit(_vnode).Run();

    private static IReadOnlyList<JobCommand> Decode(ReadOnlyMemory<byte> payload)
    {
        var error = CommandBatch.TryDecode(payload, out var commands);
        Invariant.Require(error == ErrorCode.None);
        return commands;
    }

    private void ReadMeta(ReadOnlySpan<byte> meta)
    {
        var reader = new ByteReader(meta);
        ReadMetaBeforeClaims(ref reader);
        Jobs.ReadClaims(ref reader);
        Jobs.Databases.Read(ref reader);
        _vnode.LastRestart = RestartMark.Read(ref reader);
        Invariant.Require(reader.AtEnd);
    }

    private void ReadMetaBeforeClaims(ref ByteReader reader)
    {
        Invariant.Require(reader.U8() == MetaVersion);
        _vnode.Applied = new LogIndex(reader.I64());
        _vnode.NumbersAhead = reader.I64();
        _vnode.Clock = new LogClock(new MonoMs(reader.I64()), new UnixMs(reader.I64()));
        _vnode.DueFloor = new UnixMs(reader.I64());
        Jobs.ReadTotals(ref reader);
        _vnode.Inserts.Read(ref reader);
        Jobs.ReadRoutes(ref reader);
        Fences.Read(ref reader);
    }

    private UInt128 HashOfFloors()
    {
        var writer = _floorsWriter;
        writer.Clear();
        writer.I64(NumbersAhead);
        writer.I64(DueFloor.Value);
        writer.I64(Jobs.Floors.FinishedFloor.Value);
        writer.I64(Jobs.Floors.DeadFloor.Value);
        Fences.Write(writer);
        _vnode.LastRestart.Write(writer);

        // Older nodes have no such clock, and must get the same hash.
        if (Jobs.Finished.Clock != default)
        {
            Jobs.Finished.Clock.Write(writer);
        }

        return XxHash128.HashToUInt128(writer.Written) + _vnode.Inserts.Hash + _vnode.Losses.Hash;
    }
}
