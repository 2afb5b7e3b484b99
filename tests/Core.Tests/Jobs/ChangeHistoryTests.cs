using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Changes;
using TimeMachine.Core.Jobs.Search;

namespace TimeMachine.Core.Tests.Jobs;

public sealed class ChangeHistoryTests
{
    private const int BytesMax = 64 * 1024;
    private static readonly JobFilter Shop = new() { Database = "shop" };
    private readonly ChangeMemory _memory = new(BytesMax);
    private readonly ChangeHistory _history;

    public ChangeHistoryTests() => _history = new ChangeHistory(_memory, new LogIndex(10));

    [Theory]
    [InlineData(1, BytesMax)]
    [InlineData(7, 1)]
    [InlineData(1_000, 0)]
    public void Reads_of_any_size_return_each_change_once_and_in_order(int countMax, int bytesMax)
    {
        var changes = Enumerable.Range(0, 600).Select(number => AChange($"{number}")).ToList();
        changes.Chunk(250).ToList().ForEach(entry => Add(atMs: 0, entry));

        Assert.Equal(changes, ReadAll(Shop, countMax, bytesMax));
    }

    [Fact]
    public void Each_condition_of_a_filter_excludes_changes()
    {
        var wanted = AChange("order-1") with { Tags = JobTags.Of([new("a", "1"), new("b", "2")]), IsDeleted = true };
        Add(
            atMs: 0,
            wanted with { Key = JobKey.Of("shop2", "invoices", "order-1") },
            wanted with { Key = JobKey.Of("shop", "invoices2", "order-1") },
            wanted with { Key = AVnode.Key("cart-1") },
            wanted with { Route = AVnode.OtherRoute },
            wanted with { State = JobState.Claimed },
            wanted with { Tags = JobTags.Of([new("a", "1")]) },
            wanted);
        var filter = Shop with
        {
            Collection = "invoices",
            IdPrefix = "order-",
            Route = AVnode.Route,
            States = StateSet.Of(JobState.Dead),
            Tags = JobTags.Of([new("b", "2")]),
        };

        Assert.Equal([wanted], ReadAll(filter));
    }

    [Fact]
    public void A_change_is_kept_for_five_minutes_and_dropped_after_six()
    {
        var start = _history.Floor;
        Add(atMs: 0, AChange("a"));
        Add(atMs: 29_999, AChange("b"));
        var afterB = _history.Head;
        Add(atMs: 70_000, AChange("c"));

        _memory.Trim(new MonoMs(29_999 + 300_000));
        Assert.Equal(start, _history.Floor);
        _memory.Trim(new MonoMs(360_000));

        Assert.Equal([AChange("c")], ReadAll(Shop));
        Assert.True(_history.Floor > start && _history.Floor <= afterB);
    }

    [Fact]
    public void The_oldest_changes_make_room_when_the_memory_is_full()
    {
        var changes = Enumerable.Range(0, 200).Select(number => AChange($"{number}".PadRight(1_000))).ToArray();

        Add(atMs: 0, changes);

        var kept = ReadAll(Shop);
        Assert.InRange(_memory.UsedBytes, BytesMax / 2, BytesMax);
        Assert.Equal(changes[^kept.Count..], kept);
        Assert.Equal(changes.Length - kept.Count, _history.Floor.Ordinal);
    }

    private static JobChange AChange(string id) =>
        new(AVnode.Key(id), AVnode.Route, default, JobState.Dead, new CommandNumber(7), new UnixMs(9), false);

    private void Add(long atMs, params JobChange[] changes) =>
        _history.Add(_history.Head.Index, changes, new MonoMs(atMs));

    private List<JobChange> ReadAll(JobFilter filter, int countMax = 1_000, int bytesMax = BytesMax)
    {
        var all = new List<JobChange>();
        for (var from = _history.Floor; from < _history.Head;)
        {
            var found = new List<(ChangePosition Position, JobChange Change)>();
            var next = _history.ExcerptFrom(from, bytesMax).Find(new JobMatcher(filter), countMax, found);
            Assert.True(next > from && found.Count <= countMax);
            all.AddRange(found.Select(item => item.Change));
            from = next;
        }

        return all;
    }
}
