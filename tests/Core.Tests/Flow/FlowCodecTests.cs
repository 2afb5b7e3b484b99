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
        020300000022000005640063006B06010204047B6B7D69010204047B6B7D6923000008640063007B6B7D69010824000008640063007B6B
        7D6900000000000000000A03640072000306010C000000000000000000000000000000000000000E
        """;

    private const string RowBytes = """
        006C=01A4B91458926332D736113BDDEB18107B120000;0173686F7000696E766F69636573007B6B7D39=0101009280080A00000000000
        00080C0E285E36880C0E285E36880C0E285E368000C73686F700062696C6C696E67000304010C0047A82A35B6DC9AB45469CE27DC66188
        B016D0000020000000000010A00000000000000000000000000000080D30E928008010102000080C0E285E3680000;02800001A3185C50
        0073686F7000696E766F696365730061=0101008080100B0000000000000080C0E285E36880C0E285E36880C0E285E368000C73686F700
        062696C6C696E6700000047A82A35B6DC9AB45469CE27DC66188B016D0000000000000000020B00000000000000000000000000000080D
        30E808010010104000080C0E285E368000C00000000000000000000000000000080D30E808020010008000080C0E285E36801000000000
        000000101008080200C0000000000000080C0E285E36880C0E285E36880C0E285E368000C73686F700062696C6C696E6700000047A82A3
        5B6DC9AB45469CE27DC66188B046E657874000000000000000000000080C0E285E36800000000;0973686F7000696E766F69636573006B
        =01010C92800800000180C0E285E368808008047B6B7D30000880C0E285E368828008047B6B7D3180C0E285E368848008047B6B7D3280C
        0E285E368868008047B6B7D3380C0E285E368888008047B6B7D3480C0E285E3688A8008047B6B7D3580C0E285E3688C8008047B6B7D368
        0C0E285E3688E8008047B6B7D3780C0E285E368908008047B6B7D380280C0E285E368928008047B6B7D390180C0E285E368928008047B6
        B7D39;0A73686F7000696E766F69636573006B00800001A3185C500080000000000100097B6B7D39=01;0B0373686F7000FB73686F7000
        696E766F69636573006B=01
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
        var vnode = new AVnode { Level = new FeatureLevel(4) };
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
        var batch = new LevelBatch { Level = new FeatureLevel(4) };
        Assert.All(commands, command => Assert.True(batch.TryAdd(command)));
        return Convert.ToHexString(batch.Payload);
    }
}
