using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Tests.Activities;

/// <summary>Earlier releases read and wrote the history with Orleans' serializer, which is the oracle here.</summary>
public sealed class HistoryWireTests
{
    private static readonly Serializer Oracle =
        new ServiceCollection().AddSerializer().BuildServiceProvider().GetRequiredService<Serializer>();

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Orleans_and_the_node_read_each_others_weeks(int seed)
    {
        var week = DrawWeek(new Random(seed));
        var (ours, theirs) = (WireWriter.Encode(week, AttemptWeek.Write), Oracle.SerializeToArray(week));

        var readByUs = AttemptWeek.Read(WireReader.Read(theirs));
        var readByThem = Oracle.Deserialize<AttemptWeek>(ours)!;

        Assert.Equal(AllFieldsOf(week), AllFieldsOf(readByUs));
        Assert.Equal(AllFieldsOf(week), AllFieldsOf(readByThem));
    }

    [Theory]
    [InlineData(null)]
    [InlineData(0L)]
    [InlineData(-3L)]
    [InlineData(3_000_000L)]
    [InlineData(1L << 40)]
    [InlineData(long.MaxValue)]
    [InlineData(long.MinValue)]
    public void Orleans_and_the_node_read_each_others_files(long? finalBatch)
    {
        var file = new StoredHistory
        {
            Weeks = [[1, 2], [], new byte[70_000]],
            DepartedMinute = 29_000_000,
            RefusedMinute = 7,
            FinalBatch = finalBatch,
        };

        var readByUs = StoredHistory.Decode(Oracle.SerializeToArray(file));
        var readByThem = Oracle.Deserialize<StoredHistory>(file.Encode())!;

        Assert.All([readByUs, readByThem], read =>
        {
            Assert.Equal(file.Weeks, read.Weeks);
            Assert.Equal(file, read with { Weeks = file.Weeks });
        });
    }

    [Fact]
    public void Each_beginning_of_a_file_is_refused()
    {
        var whole = Oracle.SerializeToArray(DrawWeek(new Random(4), attemptCount: 3));

        Assert.All(
            Enumerable.Range(0, whole.Length),
            length => Assert.Throws<InvalidDataException>(() => WireReader.Read(whole[..length])));
    }

    /// <summary>The bytes of Orleans cannot be compared, because they show which objects are shared.</summary>
    private static string AllFieldsOf(AttemptWeek week) => TextOf(WireReader.Read(Oracle.SerializeToArray(week)));

    private static string TextOf(WireValue? value) => value is null
        ? "null"
        : $"{value.Number} {Convert.ToHexString(value.Bytes)} "
            + $"({string.Join(", ", value.Fields.Select(field => $"{field.Id}: {TextOf(field.Value)}"))})";

    private static AttemptWeek DrawWeek(Random random, int attemptCount = 300)
    {
        var week = new AttemptWeek { Database = "shop", Route = "größe", LossMinute = 29_000_001 };
        var atMs = 1_800_000_000_000;
        for (var count = 0; count < attemptCount; count++)
        {
            atMs += random.Next(100_000);
            var verdict = random.Next(2) == 0 ? AttemptVerdict.Done : AttemptVerdict.Retry;
            var latenessMs = random.NextInt64(1L << random.Next(44));
            week.Count(AttemptHour.MinuteOf(atMs), new(verdict == AttemptVerdict.Done, latenessMs, random.Next(9_000)));
            var result = AttemptResult.Refused(verdict, 500, 1) with { Message = random.Next(2) == 0 ? "né" : null };
            week.Remember(atMs, JobKey.Of("shop", "orders", $"{random.Next(3)}"), result);
            week.Remember(new RouteEvent(atMs, (RouteEventKind)random.Next(1, 7), random.Next(2)));
        }

        return week;
    }
}
