using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Replication;
using TimeMachine.Core.Tests.Jobs;

namespace TimeMachine.Core.Tests.Flow;

/// <summary>The bytes of docs/formats/lanes.md, and of debounced jobs.</summary>
public sealed class FlowCodecTests
{
    private const string CommandBytes = """
        @@1
        """;

    private const string RowBytes = """
        @@2
        """;

    private static readonly JobKey Key = JobKey.Of("d", "c", "{k}i");
    private static readonly LanePosition Position = new(new UnixMs(1), new CommandNumber(2), Key);

    public static JobCommand[] Samples =>
    [
        new AdvanceLane { Key = JobKey.Of("d", "c", "k"), Step = new(3), Found = [Position], End = Position },
        new GiveUpJob { Key = Key, IfMatch = new(4) },
        new DebounceJob
        {
            Key = Key,
            TriggerTime = new UnixMs(5),
            Content = new() { Route = RouteKey.Of("d", "r"), Mode = DeliveryMode.AtMostOnce, Lane = new(1, GapMs: 6) },
            WaitMaxMs = 7,
        },
    ];

    [Fact]
    public void The_commands_are_pinned_and_read_as_they_were_written()
    {
        var written = BytesOf(Samples);

        Assert.Equal(ErrorCode.None, CommandBatch.TryDecode(Convert.FromHexString(written), out var read));

        Assert.Equal(written, BytesOf(read));
        AssertPinned(CommandBytes, written);
    }

    [Fact]
    public void The_rows_are_pinned()
    {
        var vnode = new AVnode();
        vnode.ApplyAll([.. Enumerable.Range(0, 10).Select(i => vnode.EntryOf($"{{k}}{i}", gapMs: 6))]);
        vnode.Create("a");
        vnode.Claim("a");
        vnode.Debounce("next");
        vnode.Machine.WriteCheckpoint();
        var rows = new List<StoredRow>();

        vnode.Store.Scan(LaneTable.TotalsKey, RowKeys.After(LaneTable.TotalsKey), rowsMax: 1, rows);
        vnode.Store.Scan([RowSpace.Jobs, .. AVnode.Key("{k}9").Bytes], [RowSpace.Backlog], rowsMax: 2, rows);
        vnode.Store.Scan([RowSpace.Lanes], [RowSpace.LaneIndex + 1], rowsMax: 100, rows);

        var texts = rows.Where(static row => !row.IsDeleted)
            .Select(static row => $"{Convert.ToHexString(row.Key.Span)}={Convert.ToHexString(row.Value.Span)}");
        AssertPinned(RowBytes, string.Join(';', texts));
    }

    private static void AssertPinned(string golden, string actual) =>
        Assert.True(golden.ReplaceLineEndings("") == actual, actual);

    private static string BytesOf(IEnumerable<JobCommand> commands)
    {
        var batch = new CommandBatch { Level = FeatureLevel.Newest };
        Assert.All(commands, command => Assert.True(batch.TryAdd(command)));
        return Convert.ToHexString(batch.Payload);
    }
}
