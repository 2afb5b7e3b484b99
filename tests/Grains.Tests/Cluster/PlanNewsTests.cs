using TimeMachine.Grains.Cluster;

namespace TimeMachine.Grains.Tests.Cluster;

public sealed class PlanNewsTests
{
    private readonly PlanNews _news = new();

    public PlanNewsTests() => _news.OnChecked(revision: 7);

    [Fact]
    public void An_unchanged_plan_is_read_once_in_ten_turns()
    {
        var readCount = 0;

        for (var check = 0; check < 15; check++)
        {
            _news.OnChecked(revision: 7);
            readCount += CountReads(turnCount: 2);
        }

        Assert.Equal(3, readCount);
    }

    [Fact]
    public void After_an_announcement_each_turn_reads_even_if_an_older_announcement_follows()
    {
        _news.OnAnnounced(revision: 8);
        _news.OnAnnounced(revision: 7);

        Assert.Equal(2, CountReads(turnCount: 2));
    }

    [Theory]
    [InlineData(6)]
    [InlineData(8)]
    public void Another_revision_in_the_database_needs_no_announcement(int stored)
    {
        _news.OnChecked(stored);

        Assert.Equal(2, CountReads(turnCount: 2));
    }

    [Fact]
    public void Only_three_reads_are_skipped_after_the_last_check() => Assert.Equal(17, CountReads(turnCount: 20));

    private int CountReads(int turnCount) =>
        Enumerable.Range(0, turnCount).Count(_ => !_news.TrySkip(revision: 7));
}
