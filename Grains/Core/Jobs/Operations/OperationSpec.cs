using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Search;

namespace TimeMachine.Core.Jobs.Operations;

/// <summary>The definition of a bulk operation. All vnodes store the same one.</summary>
/// <remarks>Format: docs/formats/search.md.</remarks>
public sealed record OperationSpec
{
    private const int VNodesMax = 4_096;
    private const int StarterFlag = 0x80;

    /// <summary>Unique within the database.</summary>
    public required UInt128 Id { get; init; }

    public required BulkAction Action { get; init; }

    public required JobFilter Filter { get; init; }

    /// <summary>For a move: the time to add to each job's due time, in ms. It may be negative.</summary>
    public long ByMs { get; init; }

    /// <summary>The most jobs that the operation covers in all vnodes together; 0 for no limit.</summary>
    public long Limit { get; init; }

    /// <summary>Each vnode's share of <see cref="Limit"/>; empty if there is no limit.</summary>
    public IReadOnlyList<long> Quotas { get; init; } = [];

    /// <summary>The number of jobs that were counted before the start; -1 if counting took too long.</summary>
    public long ExpectedCount { get; init; } = -1;

    public UnixMs CreatedAt { get; init; }

    /// <summary>The name of the key or subject that has started it; empty if it is not known.</summary>
    public string StartedBy { get; init; } = "";

    /// <summary>Returns whether a client asked for the same operation.</summary>
    public bool IsSameRequest(OperationSpec other) =>
        (Action, Filter, ByMs, Limit) == (other.Action, other.Filter, other.ByMs, other.Limit);

    /// <summary>Whether the operation exists to keep its jobs from being sent.</summary>
    public bool IsRemoval => Action is BulkAction.Cancel or BulkAction.Delete;

    private bool ChangesTimes => Action is BulkAction.Move or BulkAction.Run or BulkAction.Replay;

    /// <summary>Returns whether two operations of a database must not run together. A new trigger time changes which
    /// jobs the other's filter selects.</summary>
    public bool ConflictsWith(OperationSpec other)
    {
        var (mine, theirs) = (Filter.Collection, other.Filter.Collection);
        return (mine.Length == 0 || theirs.Length == 0 || mine == theirs) && (ChangesTimes || other.ChangesTimes);
    }

    internal static OperationSpec Read(ref ByteReader reader)
    {
        var id = reader.U128();
        var actionAndFlag = reader.U8();
        var spec = new OperationSpec
        {
            Id = id,
            Action = (BulkAction)(actionAndFlag & ~StarterFlag),
            Filter = JobFilter.Read(ref reader),
            ByMs = reader.VarI64(),
            Limit = reader.VarI64(),
            Quotas = reader.Counts(VNodesMax),
            ExpectedCount = reader.VarI64(),
            CreatedAt = reader.Time(),
            StartedBy = (actionAndFlag & StarterFlag) == 0 ? "" : reader.Name(),
        };
        if (spec.Action is < BulkAction.Cancel or > BulkAction.Replay
            || spec.ByMs is < -JobRow.TimeMsMax or > JobRow.TimeMsMax)
        {
            reader.Fail();
        }

        return spec;
    }

    internal void Write(ByteWriter writer)
    {
        writer.U128(Id);
        writer.U8((byte)((byte)Action | (StartedBy.Length > 0 ? StarterFlag : 0)));
        Filter.Write(writer);
        writer.VarI64(ByMs);
        writer.VarI64(Limit);
        writer.Counts(Quotas);
        writer.VarI64(ExpectedCount);
        writer.VarI64(CreatedAt.Value);
        if (StartedBy.Length > 0)
        {
            writer.Name(StartedBy);
        }
    }
}
