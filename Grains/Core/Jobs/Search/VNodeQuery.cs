using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Operations;

namespace TimeMachine.Core.Jobs.Search;

/// <summary>The kinds of <see cref="VNodeQuery"/>. Numbers are stable and append-only.</summary>
public enum QueryKind : byte
{
    /// <summary>Returns the next matching jobs.</summary>
    Jobs = 1,

    /// <summary>Counts the next matching jobs by state.</summary>
    Count = 2,

    /// <summary>Counts the next matching unfinished jobs by their due times.</summary>
    Histogram = 3,

    /// <summary>Counts the jobs of the database's next collections.</summary>
    Collections = 4,

    /// <summary>Counts the jobs of the database's next routes.</summary>
    Routes = 5,

    /// <summary>Returns the database's bulk operations.</summary>
    Operations = 6,

    /// <summary>Starts a bulk operation, and returns it. This is a write.</summary>
    StartOperation = 7,

    /// <summary>Stops a bulk operation, and returns it. This is a write.</summary>
    StopOperation = 8,
}

/// <summary>A request that the front sends to the leaders of all vnodes. It may be repeated. Each query does
/// limited work, and its <see cref="QueryResult"/> says where to continue.</summary>
/// <remarks>Format: docs/formats/search.md.</remarks>
public sealed record VNodeQuery(QueryKind Kind, JobFilter Filter)
{
    /// <summary>The highest <see cref="Limit"/>, and the most steps of a histogram.</summary>
    public const int ItemsMax = 1_440;

    private const byte FormatVersion = 1;

    /// <summary>Jobs are found or counted after this position.</summary>
    public JobPosition After { get; init; }

    /// <summary>Collections or routes follow this name; empty for the first ones.</summary>
    public string AfterName { get; init; } = "";

    /// <summary>The most jobs, collections or routes to return, at least 1.</summary>
    public int Limit { get; init; } = 1;

    /// <summary>The width of a histogram's steps, in ms. They begin at the start of the filter's due window.</summary>
    public long StepMs { get; init; }

    /// <summary>The operation to start or stop.</summary>
    public OperationSpec? Operation { get; init; }

    /// <inheritdoc cref="PutOperation.SeenStart"/>
    public CommandNumber? SeenStart { get; init; }

    /// <summary>The lowest feature level at which the query may be sent to another node.</summary>
    public FeatureLevel LevelNeeded => SeenStart is null ? FeatureLevel.Search : FeatureLevel.CheckedStarts;

    public bool IsWrite => Kind is QueryKind.StartOperation or QueryKind.StopOperation;

    /// <summary>The number of a histogram's steps. The last one may be shorter.</summary>
    public long StepCount => StepMs <= 0 ? 0 : ((Filter.Due.To - Filter.Due.From - 1) / StepMs) + 1;

    /// <summary>Reads the binary form; null if it is malformed.</summary>
    public static VNodeQuery? Read(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes);
        reader.Closed(FormatVersion, FormatVersion);
        var kind = (QueryKind)reader.Closed((byte)QueryKind.Jobs, (byte)QueryKind.StopOperation);
        var query = new VNodeQuery(kind, JobFilter.Read(ref reader))
        {
            After = JobPosition.Read(ref reader),
            AfterName = reader.Name(mayBeEmpty: true),
            Limit = reader.VarInt(ItemsMax),
            StepMs = reader.VarI64(),
            Operation = reader.Bool() ? OperationSpec.Read(ref reader) : null,
            SeenStart = kind == QueryKind.StartOperation && reader.Remaining > 0 ? reader.Number() : null,
        };
        var isValid = reader.AtEnd && query.Limit > 0 && query.IsWrite == query.Operation is not null
            && (kind != QueryKind.Histogram || query.StepCount is > 0 and <= ItemsMax);
        return isValid ? query : null;
    }

    public void Write(ByteWriter writer)
    {
        writer.U8(FormatVersion);
        writer.U8((byte)Kind);
        Filter.Write(writer);
        After.Write(writer);
        writer.Name(AfterName);
        writer.VarInt(Limit);
        writer.VarI64(StepMs);
        writer.Bool(Operation is not null);
        Operation?.Write(writer);
        if (SeenStart is { } seen)
        {
            writer.VarI64(seen.Value);
        }
    }

    /// <summary>Makes the command of a write for one vnode.</summary>
    internal PutOperation ToCommand(VNodeId vnode, UnixMs time)
    {
        var (spec, quotas) = (Operation!, Operation!.Quotas);
        var quota = spec.Limit == 0 ? long.MaxValue : vnode.Value < quotas.Count ? quotas[vnode.Value] : 0;
        var isStop = Kind == QueryKind.StopOperation;
        return new PutOperation { Time = time, Spec = spec, Quota = quota, IsStop = isStop, SeenStart = SeenStart };
    }
}
