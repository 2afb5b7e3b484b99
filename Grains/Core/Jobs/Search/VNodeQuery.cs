using TimeMachine.Core.Encoding;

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

    /// <summary>Counts the next matching dead and unknown jobs by their reasons.</summary>
    Reasons = 7,

    /// <summary>Counts the dead and unknown jobs of the next databases that have any. The filter selects nothing.
    /// </summary>
    Undecided = 8,

    /// <summary>Returns a consistent view of all matching jobs, without their data. If there are too many, it returns
    /// no jobs and no progress. A group names the collection of a schedule with the filter's tags. If not all schedules
    /// could be read, <see cref="QueryResult.GroupsReached"/> is set.</summary>
    Tagged = 9,
}

/// <summary>A read that the front sends to the leaders of all vnodes. Each query does limited work,
/// and its <see cref="QueryResult"/> says where to continue.</summary>
/// <remarks>Format: docs/formats/calls.md.</remarks>
public sealed record VNodeQuery(QueryKind Kind, JobFilter Filter)
{
    /// <summary>The highest <see cref="Limit"/>, and the most steps of a histogram.</summary>
    public const int ItemsMax = 1_440;

    /// <summary>Jobs are found or counted after this position.</summary>
    public JobPosition After { get; init; }

    /// <summary>Collections, routes or databases follow this name; empty for the first ones.</summary>
    public string AfterName { get; init; } = "";

    /// <summary>The most jobs or groups to return, at least 1.</summary>
    public int Limit { get; init; } = 1;

    /// <summary>The width of a histogram's steps, in ms. They begin at the start of the filter's due window.</summary>
    public long StepMs { get; init; }

    /// <summary>The number of a histogram's steps. The last one may be shorter.</summary>
    public long StepCount => StepMs <= 0 ? 0 : ((Filter.Due.To - Filter.Due.From - 1) / StepMs) + 1;

    /// <summary>The lowest feature level at which other nodes can read this query.</summary>
    public FeatureLevel LevelNeeded => FeatureLevel.Floor.With(FeatureLevel.Undecided, Kind == QueryKind.Undecided)
        .With(FeatureLevel.TaggedQueries, Kind == QueryKind.Tagged);

    internal static VNodeQuery Read(ref ByteReader reader)
    {
        var kind = (QueryKind)reader.Closed((byte)QueryKind.Jobs, (byte)QueryKind.Tagged);
        var query = new VNodeQuery(kind, JobFilter.Read(ref reader))
        {
            After = JobPosition.Read(ref reader),
            AfterName = reader.Name(mayBeEmpty: true),
            Limit = reader.VarInt(ItemsMax),
            StepMs = reader.VarI64(),
        };
        if (query.Limit == 0 || (kind == QueryKind.Histogram && query.StepCount is not (> 0 and <= ItemsMax)))
        {
            reader.Fail();
        }

        return query;
    }

    internal void Write(ByteWriter writer)
    {
        writer.U8((byte)Kind);
        Filter.Write(writer);
        After.Write(writer);
        writer.Name(AfterName);
        writer.VarInt(Limit);
        writer.VarI64(StepMs);
    }
}
