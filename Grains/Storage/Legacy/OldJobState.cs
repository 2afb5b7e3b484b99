using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Replication;

namespace TimeMachine.Storage.Legacy;

/// <summary>Converts a vnode's checkpoint of format 1. The rows arrive in key order, so the meta row is the first.
/// </summary>
/// <remarks>The old meta row has the sum of the hashes of all jobs. If the converted rows do not add up to it, a job
/// is missing or was misread, and the conversion fails.</remarks>
internal sealed class OldJobState(IRowStore store) : IOldState
{
    private const int CountMax = 10_000_000;
    private const int DueBytes = 8;
    private readonly JobStateMachine _machine = JobStateMachine.Load(store, new JobOptions());
    private readonly List<OpenClaim> _claims = [];
    private UInt128 _hashLeft;

    private ApplyContext VNode => _machine.VNode;

    public void Add(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> value)
    {
        switch (key)
        {
            case [RowSpace.Meta, (byte)'m']:
                ReadMeta(value.Span);
                break;
            case [RowSpace.Jobs, .. var job]:
                // An unfinished job has only its position here. Its row follows in one of the next two spaces.
                if (!JobPlace.TryRead(value.Span, out _))
                {
                    AddJob(job, value);
                }

                break;
            case [RowSpace.Due, .. var rest]:
                AddJob(rest[DueBytes..], value);
                break;
            case [RowSpace.Backlog, var high, var low, .. var rest]:
                AddJob(rest[((high << 8) + low + DueBytes)..], value);
                break;
            default:
                throw OldFields.Malformed("a key of a vnode's rows");
        }
    }

    public LogIndex Finish()
    {
        if (_hashLeft != 0)
        {
            throw new InvalidDataException("the jobs do not match the checksum of their checkpoint");
        }

        foreach (var claim in _claims)
        {
            var row = VNode.Jobs.Find(claim.Key) ?? throw OldFields.Malformed("a claim");
            VNode.Jobs.PutClaim(claim with { Route = row.Route, RowState = row.State }, row);
        }

        _machine.WriteCheckpoint();
        return _machine.Applied;
    }

    public bool IsEqualTo(IRowStore reopened) =>
        JobStateMachine.Load(reopened, new JobOptions()).RecomputeContentHash() == _machine.ContentHash;

    private void AddJob(ReadOnlySpan<byte> keyBytes, ReadOnlyMemory<byte> value)
    {
        var (key, row) = (RowKeys.JobOf(keyBytes), OldFields.DecodeRow(value));
        if (!VNode.Jobs.IsGone(row))
        {
            _hashLeft -= JobTable.HashOf(key, value.Span);
            VNode.Jobs.Put(key, null, row);
        }
    }

    private void ReadMeta(ReadOnlySpan<byte> meta)
    {
        var reader = new ByteReader(meta);
        reader.Closed(OldFields.Version, OldFields.Version);
        VNode.Applied = new LogIndex(reader.I64());
        VNode.Clock = OldJobRules.ClockAt(new UnixMs(reader.I64()));
        VNode.DueFloor = new UnixMs(reader.I64());
        VNode.Jobs.RaiseFloors(new PurgeFilter(new UnixMs(reader.I64()), new UnixMs(reader.I64())));

        // The totals of jobs and of routes are skipped, because the job table counts them again.
        reader.Raw(2 * sizeof(long));
        _hashLeft = reader.U128() + ReadHashOfFinished(ref reader) + ReadHashOfFinished(ref reader);
        VNode.Inserts.Read(ref reader);
        for (var count = reader.VarInt(CountMax); count > 0 && !reader.Failed; count--)
        {
            reader.Route();
            reader.VarI64();
            reader.VarI64();
        }

        for (var count = reader.VarInt(CountMax); count > 0 && !reader.Failed; count--)
        {
            VNode.Fences.TryAdd(reader.Route(), reader.Number(), CountMax);
        }

        for (var count = reader.VarInt(CountMax); count > 0 && !reader.Failed; count--)
        {
            _claims.Add(OldFields.ReadClaim(ref reader));
        }

        if (!reader.AtEnd)
        {
            throw OldFields.Malformed("a vnode's meta row");
        }
    }

    private static UInt128 ReadHashOfFinished(ref ByteReader reader)
    {
        var sums = new MinuteSums();
        sums.Read(ref reader);
        return sums.Total.Hash;
    }
}
