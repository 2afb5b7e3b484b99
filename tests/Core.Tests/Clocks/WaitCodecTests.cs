using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Replication;
using TimeMachine.Core.Tests.Flow;
using TimeMachine.Core.Tests.Jobs;

namespace TimeMachine.Core.Tests.Clocks;

/// <summary>The bytes of docs/formats that corrections of the clock need.</summary>
public sealed class WaitCodecTests
{
    public static RewindWaits Sample =>
        new() { Schedules = [JobKey.Of("d", "c", "s")], Jobs = [JobKey.Of("d", "c", "j")], Ends = new(3) };

    [Fact]
    public void The_command_is_pinned()
    {
        var writer = new ByteWriter();

        Sample.Write(writer);

        Assert.Equal("280000" + "01056400630073" + "0105640063006A" + "06", Convert.ToHexString(writer.Written));
    }

    [Fact]
    public void The_time_of_a_wait_follows_the_flags_of_its_row()
    {
        var writer = new ByteWriter();
        var content = new JobContent { Route = RouteKey.Of("d", "r") };

        new JobRow { State = JobState.Retrying, Content = content, InBacklog = true, ArmedAt = new(7) }.Write(writer);

        Assert.EndsWith("050E" + "00000000000000", Convert.ToHexString(writer.Written), StringComparison.Ordinal);
        Assert.Equal(new UnixMs(7), JobRow.Decode(writer.WrittenMemory)!.ArmedAt);
    }

    [Fact]
    public void The_gap_follows_the_forgotten_range()
    {
        var writer = new ByteWriter();

        new FilledRanges([], new TimeRange(new(1), new(4))) { Gap = new(new(2), new(3)) }.Write(writer);

        Assert.Equal("000302080406", Convert.ToHexString(writer.Written));
    }

    [Fact]
    public void The_last_skipped_time_follows_the_flags()
    {
        var writer = new ByteWriter();

        (FilledRanges.Empty with { SkippedThrough = new(3) }).Write(writer);

        Assert.Equal("000406", Convert.ToHexString(writer.Written));
    }

    [Theory]
    [InlineData(4, "")]
    [InlineData(5, "0077=0180C0E285E36800;0E800001A3185C500073686F7000696E766F696365730061=01")]
    public void The_rows_are_pinned_and_need_their_level(byte level, string expected)
    {
        var vnode = new AVnode { Level = new FeatureLevel(level) };
        vnode.Create("a");
        vnode.Run("a", OutcomeKind.Retry);
        vnode.Machine.WriteCheckpoint();
        var rows = new List<StoredRow>();

        vnode.Store.Scan(WaitTable.StateKey, RowKeys.After(WaitTable.StateKey), int.MaxValue, rows);
        vnode.Store.Scan([RowSpace.Waits], [RowSpace.Waits + 1], int.MaxValue, rows);

        Assert.Equal(expected, string.Join(';', rows.Select(static row => $"{HexOf(row.Key)}={HexOf(row.Value)}")));
    }

    private static string HexOf(ReadOnlyMemory<byte> bytes) => Convert.ToHexString(bytes.Span);
}
