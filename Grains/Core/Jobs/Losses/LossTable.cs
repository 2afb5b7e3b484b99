using System.IO.Hashing;
using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Losses;

/// <summary>Stores the <see cref="LossList"/> of a vnode.</summary>
/// <remarks>A restart after a lost majority is older than this row, so it writes none. It counts as a loss of all
/// keys, and enters the row with the next change. Format: docs/formats/keyspace.md.</remarks>
internal sealed class LossTable(ApplyContext vnode)
{
    public static readonly byte[] StateKey = [RowSpace.Meta, (byte)'x'];
    private const byte FormatVersion = 1;
    private LossList _stored = LossList.Empty;

    /// <summary>The time of the last restart that the stored list accounts for.</summary>
    private UnixMs _listedRestart;

    /// <summary>The hash of the row; 0 if there is none.</summary>
    public UInt128 Hash { get; private set; }

    public LossList All => vnode.LastRestart.Time == _listedRestart || vnode.LastRestart == default
        ? _stored
        : _stored.With(vnode.LastRestart.Time, [KeyRange.All]);

    /// <summary>Adds a loss. If the last restart has the same time, it has lost only these ranges.</summary>
    public void Record(UnixMs time, IEnumerable<KeyRange> ranges)
    {
        var earlier = vnode.LastRestart.Time == time ? _stored : All;
        Store(earlier.With(time, ranges));
    }

    public void Close(FillSource source)
    {
        if (All.StateFor(source) == LossState.Open)
        {
            Store(All.ClosedTo(source));
        }
    }

    public void Load()
    {
        if (vnode.Store.TryGet(StateKey, out var value))
        {
            Invariant.Require(TryRead(value.Span));
        }
    }

    /// <summary>Takes over the row of another store. Returns false if it is malformed.</summary>
    public bool TryAdopt(ReadOnlySpan<byte> value)
    {
        if (!TryRead(value))
        {
            return false;
        }

        vnode.Store.Put(StateKey, value);
        return true;
    }

    private bool TryRead(ReadOnlySpan<byte> value)
    {
        var reader = new ByteReader(value);
        var isKnown = reader.U8() == FormatVersion;
        var listedRestart = reader.Time();
        var losses = LossList.Read(ref reader);
        if (!isKnown || !reader.AtEnd)
        {
            return false;
        }

        _listedRestart = listedRestart;
        _stored = losses;
        Hash = XxHash128.HashToUInt128(value);
        return true;
    }

    private void Store(LossList losses)
    {
        var writer = new ByteWriter();
        writer.U8(FormatVersion);
        writer.VarI64(vnode.LastRestart.Time.Value);
        losses.Write(writer);
        Invariant.Require(TryAdopt(writer.Written));
    }
}
