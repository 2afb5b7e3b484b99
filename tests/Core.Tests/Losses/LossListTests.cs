using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Losses;

namespace TimeMachine.Core.Tests.Losses;

public sealed class LossListTests
{
    private static readonly FillSource Source = new(new UnixMs(1), "");

    [Theory]
    [InlineData(1, 200, 1)]
    [InlineData(1, 5_000, 1)]
    [InlineData(40, 100, 1)]
    [InlineData(3, 300, 400)]
    public void No_lost_key_is_forgotten_at_the_limits(int lossCount, int keysEach, int idLength)
    {
        var draws = new SplitMix64(1);
        var lost = new List<JobKey>();
        var losses = LossList.Empty;
        for (var number = 0; number < lossCount; number++)
        {
            var keys = Enumerable.Range(0, keysEach)
                .Select(_ => KeyOf($"{draws.Next()}".PadRight(idLength, 'x'))).ToList();
            lost.AddRange(keys);
            losses = losses.With(new UnixMs(2 + number), keys.Select(static key => KeyRange.Of(RowSpace.Jobs, key)));
        }

        var read = WrittenAndRead(losses);

        Assert.All(lost, key => Assert.True(read.MayFill(Source, RowSpace.Jobs, key)));
        Assert.False(read.MayFill(Source, RowSpace.Jobs, JobKey.Of("other", "c", "1")));
    }

    [Fact]
    public void A_single_id_covers_no_longer_id_and_no_schedule()
    {
        var losses = LossList.Empty.With(new UnixMs(2), [KeyRange.Of(RowSpace.Jobs, KeyOf("a"))]);

        Assert.True(losses.MayFill(Source, RowSpace.Jobs, KeyOf("a")));
        Assert.False(losses.MayFill(Source, RowSpace.Jobs, KeyOf("a1")));
        Assert.False(losses.MayFill(Source, RowSpace.Schedules, KeyOf("a")));
    }

    [Fact]
    public void Ranges_that_contain_each_other_keep_the_later_end()
    {
        KeyRange[] ranges = [Between("a", "m"), Between("b", "c"), Between("x", "y") with { To = default }];

        var losses = LossList.Empty.With(new UnixMs(2), [.. ranges, Between("y", "z")]);

        string[] ids = ["0", "d", "m", "zz"];
        Assert.Equal(["d", "zz"], ids.Where(id => losses.MayFill(Source, RowSpace.Jobs, KeyOf(id))));
    }

    [Fact]
    public void A_fill_closes_only_the_present_losses_and_only_to_its_backup_and_database()
    {
        var ofShop = Source with { Database = "shop" };
        var filled = LossList.Empty.With(new UnixMs(5), [KeyRange.All]).ClosedTo(ofShop);

        var again = filled.With(new UnixMs(6), [KeyRange.Of(RowSpace.Jobs, KeyOf("b"))]);

        Assert.Equal(LossState.Filled, filled.StateFor(ofShop));
        Assert.Equal(LossState.Open, filled.StateFor(ofShop with { BegunAt = new UnixMs(2) }));
        Assert.Equal(LossState.Earlier, filled.StateFor(ofShop with { BegunAt = new UnixMs(5) }));
        Assert.True(filled.MayFill(Source, RowSpace.Jobs, JobKey.Of("other", "c", "a")));
        Assert.False(again.MayFill(Source, RowSpace.Jobs, KeyOf("a")));
        Assert.True(again.MayFill(Source, RowSpace.Jobs, KeyOf("b")));
    }

    private static JobKey KeyOf(string id) => JobKey.Of("shop", "c", id);

    private static KeyRange Between(string from, string to) =>
        new(KeyRange.Of(RowSpace.Jobs, KeyOf(from)).From, KeyRange.Of(RowSpace.Jobs, KeyOf(to)).From);

    /// <summary>The reader refuses a list that exceeds a limit.</summary>
    private static LossList WrittenAndRead(LossList losses)
    {
        var writer = new ByteWriter();
        losses.Write(writer);
        var reader = new ByteReader(writer.Written);
        var read = LossList.Read(ref reader);
        Assert.True(reader.AtEnd);
        return read;
    }
}
