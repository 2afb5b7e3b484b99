using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Lanes;

/// <summary>A job's position in the order of its lane. The version is its <see cref="JobRow.LaneRank"/>. The id
/// decides only between restored jobs.</summary>
public readonly record struct LanePosition(UnixMs TriggerTime, CommandNumber Version, JobKey Job)
{
    internal static LanePosition Of(JobKey job, JobRow row) => new(row.TriggerTime, row.LaneRank, job);

    internal static LanePosition Min(in LanePosition left, LanePosition? right) =>
        right is { } other && other.Precedes(left) ? other : left;

    internal bool Precedes(in LanePosition other)
    {
        if (TriggerTime != other.TriggerTime)
        {
            return TriggerTime < other.TriggerTime;
        }

        return Version == other.Version ? Job < other.Job : Version < other.Version;
    }

    /// <summary>Leaves out the database and the collection, which are those of the lane.</summary>
    internal void Write(ByteWriter writer)
    {
        writer.VarI64(TriggerTime.Value);
        writer.VarI64(Version.Value);
        writer.Bytes(Job.PartBytes(2));
    }

    internal static LanePosition Read(JobKey lane, ref ByteReader reader)
    {
        var triggerTime = reader.Time();
        var version = reader.Number();
        var id = reader.Bytes(JobKey.PartBytesMax);
        if (reader.Failed || id.IsEmpty || id.Contains((byte)0))
        {
            reader.Fail();
            return default;
        }

        return new LanePosition(triggerTime, version, lane.WithId(id));
    }
}
