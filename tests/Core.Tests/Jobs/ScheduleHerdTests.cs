using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Node;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Tests.Jobs;

/// <summary>Schedules beside a herd that is due at 09:00. The time begins at 08:00.</summary>
public sealed class ScheduleHerdTests
{
    private const int HourMs = 3_600_000;
    private const int HerdCount = 150;
    private const string AtNine = "0 9 * * *";
    private readonly AVnode _vnode = new();
    private readonly ScheduleRounds _rounds;
    private readonly List<JobKey> _created = [];

    public ScheduleHerdTests() =>
        _rounds = new ScheduleRounds(_vnode.Machine, new SchedulePlanner(UtcOnly.Instance), new RouteTable());

    [Theory]
    [InlineData("small", AtNine, 0)]
    [InlineData("large", "5 0 9 * * *", 5_000)]
    [InlineData("large", "5 0 9 * * *", 20_000)]
    public void Another_database_and_a_later_time_pass_the_herd(string database, string cron, int afterNineMs)
    {
        Put("large", "herd", AtNine, HerdCount);
        Put(database, "others", cron, 20);
        GoToNine(afterNineMs);

        RunRounds(1);

        Assert.Equal(20, CountOf("others"));
    }

    [Fact]
    public void A_later_time_passes_two_herds_and_each_schedule_gets_one_job()
    {
        Put("first", "herd", AtNine, HerdCount);
        Put("second", "herd", AtNine, HerdCount);
        Put("second", "others", "5 0 9 * * *", 1);
        GoToNine(5_000);

        RunRounds(2);
        var passedCount = CountOf("others");
        RunRounds(20);

        Assert.Equal((1, (2 * HerdCount) + 1), (passedCount, _created.Count));
        Assert.Distinct(_created);
    }

    [Fact]
    public void A_schedule_that_is_late_catches_up_beside_the_herd()
    {
        Put("large", "herd", AtNine, HerdCount);
        Put("large", "others", "1-9 0 9 * * *", 1);
        GoToNine(10_000);

        RunRounds(9);

        Assert.Equal(9, CountOf("others"));
    }

    [Theory]
    [InlineData("created")]
    [InlineData("updated")]
    public void A_change_that_was_proposed_before_a_round_and_applied_after_it_passes_the_herd(string collection)
    {
        Put("large", "herd", AtNine, HerdCount);
        Put("small", "updated", "0 10 * * *", 1);
        GoToNine(5_000);
        var proposedAt = _vnode.Now - 10;
        RunRounds(1);

        _vnode.Now = proposedAt;
        Put("small", collection, "6 0 9 * * *", 1);
        _vnode.Now += 1_000;
        RunRounds(1);

        Assert.Equal(1, CountOf(collection));
    }

    [Fact]
    public void A_herd_with_large_metas_leaves_room_in_the_round()
    {
        Put("large", "herd", AtNine, 40, metaBytes: 64 * 1024);
        Put("small", "others", AtNine, 1);
        GoToNine(0);

        RunRounds(1);

        Assert.Equal(1, CountOf("others"));
    }

    [Fact]
    public void Only_schedules_with_large_metas_wait_for_memory()
    {
        Put("large", "herd", AtNine, 40, metaBytes: 64 * 1024);
        Put("small", "others", AtNine, 1);
        GoToNine(0);

        _rounds.IsMemoryShort = true;
        RunRounds(3);
        Assert.Equal((0, 1), (CountOf("herd"), CountOf("others")));

        _rounds.IsMemoryShort = false;
        RunRounds(10);
        Assert.Equal(40, CountOf("herd"));
    }

    [Theory]
    [InlineData(AtNine, AtNine)]
    [InlineData(AtNine, "5 0 9 * * *")]
    [InlineData("3 0 9 * * *", "3 0 9 * * *")]
    [InlineData("3 0 9 * * *", "5 0 9 * * *")]
    public void Schedules_that_wait_for_memory_hold_up_no_others_of_their_database(string secondCron, string cron)
    {
        Put("shop", "a-large", AtNine, HerdCount, metaBytes: 5_000);
        Put("shop", "b-large", secondCron, HerdCount, metaBytes: 5_000);
        Put("shop", "others", cron, 40);
        GoToNine(5_000);

        _rounds.IsMemoryShort = true;
        RunRounds(10);
        Assert.Equal((40, 40), (CountOf("others"), _created.Count));

        _rounds.IsMemoryShort = false;
        RunRounds(20);
        Assert.Equal((2 * HerdCount) + 40, _created.Count);
        Assert.Distinct(_created);
    }

    [Fact]
    public void A_waiting_schedule_whose_meta_becomes_small_waits_no_longer()
    {
        Put("shop", "a-large", AtNine, HerdCount, metaBytes: 5_000);
        Put("shop", "changed", AtNine, 1, metaBytes: 5_000);
        GoToNine(0);
        _rounds.IsMemoryShort = true;
        RunRounds(10);

        Put("shop", "changed", AtNine, 1);
        RunRounds(10);

        Assert.Equal(1, CountOf("changed"));
    }

    [Fact]
    public void Rounds_pause_only_when_all_schedules_that_wait_for_memory_are_passed()
    {
        Put("shop", "large", AtNine, HerdCount, metaBytes: 5_000);
        GoToNine(1_000);
        _rounds.IsMemoryShort = true;
        var now = new MonoMs(1_000_000);
        var roundCount = 0;

        while (roundCount < 100 && _rounds.NextRound(now, _vnode.Now) <= now)
        {
            Assert.Empty(_rounds.Plan(now, _vnode.Now));
            roundCount++;
        }

        Assert.InRange(roundCount, 2, 10);
    }

    private int CountOf(string collection) => _created.Count(key => key.Collection == collection);

    private void Put(string database, string collection, string cron, int count, int metaBytes = 0)
    {
        var definition = new ScheduleDefinition
        {
            Timetable = new Timetable { Cron = cron, Zone = UtcOnly.Id },
            Content = new JobContent { Route = AVnode.Route, Meta = new byte[metaBytes] },
        };
        for (var i = 0; i < count; i++)
        {
            var put = new PutSchedule { Key = JobKey.Of(database, collection, $"s{i}"), Definition = definition };
            Assert.True(_vnode.Apply(put with { Time = _vnode.Now, RouteRevision = new(1) }).IsOk);
        }
    }

    private void GoToNine(int afterNineMs)
    {
        RunRounds(20);
        Assert.Empty(_created);
        _vnode.Now += HourMs + afterNineMs;
    }

    private void RunRounds(int count)
    {
        for (var round = 0; round < count; round++)
        {
            foreach (var (command, _) in _rounds.Plan(new MonoMs(1), _vnode.Now))
            {
                Assert.True(_vnode.Apply(command).IsOk);
                _created.AddRange(_vnode.Output.ScheduleEvents
                    .Where(happened => happened.Kind == ScheduleEventKind.Created).Select(happened => happened.Key));
            }
        }
    }
}
