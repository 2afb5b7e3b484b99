using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Forecasts;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Jobs.Losses;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Jobs.Search;

namespace TimeMachine.Core.Calls;

/// <summary>Reads a part of a message; null if it is malformed. A meta is a slice of <paramref name="bytes"/>.
/// </summary>
internal delegate T? PartReader<out T>(ReadOnlyMemory<byte> bytes, ref ByteReader reader);

/// <summary>Encodes calls and their replies between nodes.</summary>
/// <remarks>A type's number is its position in its list, from 1, so both lists are append-only. Format:
/// docs/formats/calls.md.</remarks>
public static class CallCodec
{
    private static readonly (Type Type, PartReader<object> Read)[] Calls =
    [
        Kind(JobRequest.Read),
        Kind(static (_, ref reader) => new GetJob { Key = reader.Key() }),
        Kind(RestoreJobBlock.Read),
        Kind(ChangeSchedule.Read),
        Kind(static (_, ref reader) => GetSchedule.Read(ref reader)),
        Kind(static (_, ref reader) => ListJobs.Read(ref reader)),
        Kind(static (_, ref reader) => ListSchedules.Read(ref reader)),
        Kind(static (_, ref reader) => ListBackupRows.Read(ref reader)),
        Kind(static (_, ref reader) => new SearchVNode(VNodeQuery.Read(ref reader))),
        Kind(static (_, ref reader) => ChangeOperation.Read(ref reader)),
        Kind(SystemCall.Read),
        Kind(static (_, ref reader) => ExtendLease.Read(ref reader)),
        Kind(static (_, ref reader) => EndLease.Read(ref reader)),
        Kind<ListLanes>(ListLanes.Read),
        Kind(static (_, ref reader) => new ForecastVNode(ForecastQuery.Read(ref reader))),
        Kind(static (_, ref reader) => new GetLane { Key = reader.Key() }),
        Kind(static (_, ref reader) => ChangeLane.Read(ref reader)),
        Kind(static (_, ref reader) => new ListFixedLanes { Range = ListRange.Read(ref reader) }),
        Kind(static (_, ref reader) => new GetLosses { Key = reader.Key() }),
        Kind(FillVNode.Read),
        Kind(CreateJobBlock.Read),
        Kind(static (_, ref reader) => new ListLanesByKey { Range = ListRange.Read(ref reader) }),
    ];

    private static readonly (Type Type, PartReader<object> Read)[] Bodies =
    [
        Kind(JobView.Read),
        Kind(ScheduleView.Read),
        Kind(static (bytes, ref reader) => ListPage<JobView>.Read(bytes, ref reader, JobView.Read)),
        Kind(static (bytes, ref reader) => ListPage<ScheduleView>.Read(bytes, ref reader, ScheduleView.Read)),
        Kind(static (bytes, ref reader) => ListPage<BackupRow>.Read(bytes, ref reader, BackupRow.Read)),
        Kind(QueryResult.Read),
        Kind(static (_, ref reader) => OperationRow.Read(ref reader)),
        Kind(static (_, ref reader) => LeaseView.Read(ref reader)),
        Kind(static (bytes, ref reader) => ListPage<LaneView>.Read(bytes, ref reader, LaneView.Read)),
        Kind(static (_, ref reader) => VNodeForecast.Read(ref reader)),
        Kind(LaneView.Read),
        Kind(static (_, ref reader) => LossList.Read(ref reader)),
        Kind(static (_, ref reader) => BlockAnswers.Read(ref reader)),
    ];

    public static void Write(ByteWriter writer, GroupCall call)
    {
        writer.U8(NumberOf(Calls, call));
        call.WriteFields(writer);
    }

    /// <param name="bytes">The call. Its metas remain slices of them.</param>
    /// <param name="levelMax">The highest feature level that this node reads.</param>
    /// <returns>Null if the call is malformed, or needs a higher level.</returns>
    public static GroupCall? ReadCall(ReadOnlyMemory<byte> bytes, FeatureLevel levelMax)
    {
        var reader = new ByteReader(bytes.Span);
        var call = ReadPart(Calls, reader.U8(), bytes, ref reader) as GroupCall;
        return reader.AtEnd && call?.LevelNeeded <= levelMax ? call : null;
    }

    public static void Write(ByteWriter writer, in CallReply reply)
    {
        var body = reply.Answer.Body;
        writer.VarInt(reply.LeaderHint.Value);
        reply.Answer.WriteFields(writer);
        writer.U8(body is null ? default : NumberOf(Bodies, body));
        body?.Write(writer);
    }

    /// <returns>Null if the reply is malformed.</returns>
    public static CallReply? ReadReply(ReadOnlyMemory<byte> bytes)
    {
        var reader = new ByteReader(bytes.Span);
        var leader = new NodeId(reader.VarInt(ushort.MaxValue));
        var (answer, number) = (JobAnswer.ReadFields(ref reader), reader.U8());
        var body = number == 0 ? null : ReadPart(Bodies, number, bytes, ref reader) as IAnswerBody;
        return reader.AtEnd && (number == 0 || body is not null)
            ? new CallReply(answer with { Body = body }, leader)
            : null;
    }

    private static (Type, PartReader<object>) Kind<T>(PartReader<T> read)
        where T : class => (typeof(T), read);

    private static byte NumberOf((Type Type, PartReader<object> Read)[] kinds, object part)
    {
        for (var i = 0; i < kinds.Length; i++)
        {
            if (kinds[i].Type == part.GetType())
            {
                return (byte)(i + 1);
            }
        }

        throw new InvariantViolationException($"{part.GetType()} has no number.");
    }

    private static object? ReadPart(
        (Type Type, PartReader<object> Read)[] kinds, byte number, ReadOnlyMemory<byte> bytes, ref ByteReader reader) =>
        number > 0 && number <= kinds.Length ? kinds[number - 1].Read(bytes, ref reader) : null;
}
