using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <content>Saves and loads the state that is kept in memory.</content>
internal sealed partial class JobTable
{
    private const int CountMax = 10_000_000;

    /// <summary>Writes the floors and totals into the meta row.</summary>
    public void WriteTotals(ByteWriter writer)
    {
        writer.I64(Floors.FinishedFloor.Value);
        writer.I64(Floors.DeadFloor.Value);
        writer.I64(LiveCount);
        writer.I64(_liveBytes);
        writer.U128(_liveHash);
        Finished.Done.Recent.Write(writer);
        Finished.Kept.Recent.Write(writer);
    }

    public void ReadTotals(ref ByteReader reader)
    {
        var floors = new PurgeFilter(new UnixMs(reader.I64()), new UnixMs(reader.I64()));
        LiveCount = reader.I64();
        _liveBytes = reader.I64();
        _liveHash = reader.U128();
        Finished.Done.ReadRecent(floors.FinishedFloor, ref reader);
        Finished.Kept.ReadRecent(floors.DeadFloor, ref reader);
    }

    public void WriteRoutes(ByteWriter writer)
    {
        writer.VarInt(_routes.Count);
        for (var index = 0; index < _routes.Count; index++)
        {
            writer.Bytes(_routes.NameAt(index));
            writer.VarI64(_routes.ValueAt(index).Unfinished);
            writer.VarI64(_routes.ValueAt(index).InBacklog);
        }
    }

    public void ReadRoutes(ref ByteReader reader)
    {
        for (var count = reader.VarInt(CountMax); count > 0 && !reader.Failed; count--)
        {
            var index = _routes.FindOrAdd(reader.Route().Bytes);
            _routes.ValueAt(index) = ((int)reader.VarI64(), (int)reader.VarI64());
        }
    }

    public void WriteClaims(ByteWriter writer)
    {
        writer.VarInt(ClaimCount);
        SortedClaims().ForEach(claim => claim.Write(writer));
    }

    public void ReadClaims(ref ByteReader reader)
    {
        for (var count = reader.VarInt(CountMax); count > 0 && !reader.Failed; count--)
        {
            var claim = OpenClaim.Read(ref reader);
            var row = Decode(ValueAt(claim.Place, claim.Key));
            PutClaim(claim with { Route = row.Route, RowState = row.State }, row);
        }
    }

    /// <summary>Probes the rows that <see cref="ReadClaims"/> reads.</summary>
    public void ProbeClaims(ref ByteReader reader)
    {
        for (var count = reader.VarInt(CountMax); count > 0 && !reader.Failed; count--)
        {
            var claim = OpenClaim.Read(ref reader);
            Probe.Has(claim.Place.WriteKey(_keyWriter, claim.Key));
        }
    }
}
