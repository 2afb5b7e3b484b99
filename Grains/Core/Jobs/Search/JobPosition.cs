using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Search;

/// <summary>A position in the order of searches: unfinished jobs by due time, then finished jobs with the newest first.
/// The default value precedes all jobs.</summary>
/// <param name="Rank">The due time of an unfinished job, or 2^62 minus the time at which a job finished.</param>
/// <param name="Key">Orders the jobs of one rank. An empty key precedes them all.</param>
public readonly record struct JobPosition(long Rank, JobKey Key) : IComparable<JobPosition>
{
    private const long FinishedBase = 1L << 62;

    /// <summary>The position between the unfinished and the finished jobs.</summary>
    public static JobPosition FirstFinished { get; } = new(FinishedBase / 2, default);

    /// <summary>The position after all jobs.</summary>
    public static JobPosition End { get; } = new(long.MaxValue, default);

    public static long RankOfFinished(UnixMs endedAt) => FinishedBase - endedAt.Value;

    public static JobPosition Of(JobView job) =>
        new(StateSet.Unfinished.Contains(job.State) ? job.Due.Value : RankOfFinished(job.EndedAt), job.Key);

    public static JobPosition Min(JobPosition left, JobPosition right) => left < right ? left : right;

    public static JobPosition Max(JobPosition left, JobPosition right) => left > right ? left : right;

    public static JobPosition Read(ref ByteReader reader)
    {
        var position = new JobPosition(reader.VarI64(), reader.Key(mayBeEmpty: true));
        if (position.Rank < 0)
        {
            reader.Fail();
        }

        return position;
    }

    public void Write(ByteWriter writer)
    {
        writer.VarI64(Rank);
        writer.Bytes(Key.Bytes);
    }

    public int CompareTo(JobPosition other) =>
        Rank != other.Rank ? Rank.CompareTo(other.Rank) : Key.CompareTo(other.Key);

    public static bool operator <(JobPosition left, JobPosition right) => left.CompareTo(right) < 0;

    public static bool operator >(JobPosition left, JobPosition right) => left.CompareTo(right) > 0;

    public static bool operator <=(JobPosition left, JobPosition right) => left.CompareTo(right) <= 0;

    public static bool operator >=(JobPosition left, JobPosition right) => left.CompareTo(right) >= 0;

    internal static long RankOf(JobRow row) => row.IsUnfinished ? row.Due.Value : RankOfFinished(row.EndedAt);

    internal static JobPosition Of(JobKey key, JobRow row) => new(RankOf(row), key);
}
