using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Search;

/// <summary>Selects jobs of one database. A job must meet every condition that is set.</summary>
/// <remarks>Format: docs/formats/search.md.</remarks>
public sealed record JobFilter
{
    /// <summary>The format has no flags. No database has these names, so each marks a condition.</summary>
    private const string ReplayableMark = "";
    private const string ReasonMark = "\u0001";
    private const string LaneIdMark = "\u0002";

    public required string Database { get; init; }

    /// <summary>Empty for any collection.</summary>
    public string Collection { get; init; } = "";

    public string IdPrefix { get; init; } = "";

    /// <summary>The rest of an id that begins with a key in braces; empty for any id.</summary>
    public string LaneId { get; init; } = "";

    /// <summary>Empty for any route.</summary>
    public RouteKey Route { get; init; }

    public StateSet States { get; init; } = StateSet.All;

    /// <summary>The job must have all of these tags.</summary>
    public JobTags Tags { get; init; }

    /// <summary>The due time of the next attempt; for a finished job, that of its last one.</summary>
    public TimeWindow Due { get; init; } = TimeWindow.Always;

    /// <summary>The time at which the job finished. Unless it is unbounded, no unfinished job matches.</summary>
    public TimeWindow Finished { get; init; } = TimeWindow.Always;

    /// <summary>Whether only delivered jobs that have kept their meta match.</summary>
    public bool IsReplayableOnly { get; init; }

    /// <summary>The job's <see cref="FailureReason"/>; empty for any job.</summary>
    public string Reason { get; init; } = "";

    /// <summary>The states that a matching job can have.</summary>
    public StateSet PossibleStates => States
        .Intersect(Finished == TimeWindow.Always ? StateSet.All : StateSet.Finished)
        .Intersect(Reason.Length == 0 ? StateSet.All : StateSet.Failed);

    /// <summary>Whether the counters have the number of matching jobs, so that no job has to be read.</summary>
    public bool HasCounters => !NeedsRows && LaneId.Length == 0
        && IdPrefix.Length == 0 && Tags.IsEmpty && Due == TimeWindow.Always && Finished == TimeWindow.Always;

    /// <summary>Whether a condition can be tested only on the job's own row.</summary>
    internal bool NeedsRows => IsReplayableOnly || Reason.Length > 0;

    internal bool MatchesReason(JobRow row) =>
        Reason.Length == 0 || Reason == FailureReason.Of(row.State, row.Attempts);

    public void Write(ByteWriter writer)
    {
        if (LaneId.Length > 0)
        {
            writer.Name(LaneIdMark);
            writer.Name(LaneId);
        }

        if (Reason.Length > 0)
        {
            writer.Name(ReasonMark);
            writer.Name(Reason);
        }

        if (IsReplayableOnly)
        {
            writer.Name(ReplayableMark);
        }

        writer.Name(Database);
        writer.Name(Collection);
        writer.Name(IdPrefix);
        writer.Bytes(Route.Bytes);
        writer.U8(States.Bits);
        writer.Bytes(Tags.Bytes);
        Due.Write(writer);
        Finished.Write(writer);
    }

    internal static JobFilter Read(ref ByteReader reader)
    {
        var name = reader.Name(mayBeEmpty: true);
        var laneId = ReadMarked(LaneIdMark, ref name, ref reader);
        var reason = ReadMarked(ReasonMark, ref name, ref reader);
        return Read(name, ref reader) with { LaneId = laneId, Reason = reason };
    }

    /// <summary>If the name is a mark, returns the text that follows, and reads the next name.</summary>
    private static string ReadMarked(string mark, ref string name, ref ByteReader reader)
    {
        if (name != mark)
        {
            return "";
        }

        var text = reader.Name();
        name = reader.Name(mayBeEmpty: true);
        return text;
    }

    private static JobFilter Read(string firstName, ref ByteReader reader) => new()
    {
        IsReplayableOnly = firstName == ReplayableMark,
        Database = firstName == ReplayableMark ? reader.Name() : firstName,
        Collection = reader.Name(mayBeEmpty: true),
        IdPrefix = reader.Name(mayBeEmpty: true),
        Route = reader.Route(mayBeEmpty: true),
        States = new StateSet(reader.U8()),
        Tags = JobTags.Read(ref reader),
        Due = TimeWindow.Read(ref reader),
        Finished = TimeWindow.Read(ref reader),
    };
}
