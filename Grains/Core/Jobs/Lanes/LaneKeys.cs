using System.Numerics;

namespace TimeMachine.Core.Jobs.Lanes;

/// <summary>Makes the keys of the rows of lanes.</summary>
/// <remarks>Format: docs/formats/lanes.md.</remarks>
internal static class LaneKeys
{
    public const byte Refills = 1;
    public const byte Removals = 2;
    public const byte Sizes = 3;
    public const byte Waits = 4;
    public const byte Barriers = 5;

    /// <summary>The value of all index entries. An empty value would look like a missing row.</summary>
    public static readonly byte[] Present = [1];

    private const int NumberBytes = sizeof(long);

    public static byte[] Row(JobKey lane) => [RowSpace.Lanes, .. lane.Bytes];

    public static byte[] Unlisted(JobKey lane, in LanePosition position) =>
    [
        RowSpace.Parked,
        .. lane.Bytes,
        0,
        .. RowKeys.Ordered(position.TriggerTime),
        .. RowKeys.Ordered(new UnixMs(position.Version.Value)),
        .. position.Job.PartBytes(2),
    ];

    public static byte[] AfterUnlisted(JobKey lane) => [RowSpace.Parked, .. lane.Bytes, 1];

    public static LanePosition PositionOf(JobKey lane, ReadOnlySpan<byte> unlisted)
    {
        var rest = unlisted[(lane.Bytes.Length + 2)..];
        var version = new CommandNumber(RowKeys.ReadDue(rest, NumberBytes).Value);
        return new LanePosition(RowKeys.ReadDue(rest, 0), version, lane.WithId(rest[(2 * NumberBytes)..]));
    }

    /// <summary>Returns the key of a lane in any index but <see cref="Sizes"/>.</summary>
    public static byte[] Queued(byte queue, long rank, JobKey lane) =>
        [RowSpace.LaneIndex, queue, .. RowKeys.Ordered(new UnixMs(rank)), .. lane.Bytes];

    public static long RankOfQueued(ReadOnlySpan<byte> queued) => RowKeys.ReadDue(queued, 2).Value;

    public static JobKey LaneOfQueued(ReadOnlySpan<byte> queued) => RowKeys.JobOf(queued[(2 + NumberBytes)..]);

    /// <summary>Returns 0 without parked jobs. The class changes only when their number doubles or halves.</summary>
    public static int SizeClassOf(long parkedCount) => 64 - BitOperations.LeadingZeroCount((ulong)parkedCount);

    /// <summary>Returns the key of a lane among those of its database. The longest lanes come first.</summary>
    public static byte[] Sized(JobKey lane, int sizeClass) =>
        [.. SizesOf(lane.Database), (byte)(byte.MaxValue - sizeClass), .. lane.Bytes];

    public static byte[] SizesOf(string database) => [RowSpace.LaneIndex, Sizes, .. RowKeys.Part(database)];
}
