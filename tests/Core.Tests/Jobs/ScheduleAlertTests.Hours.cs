using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Node;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Tests.Jobs;

/// <content>Only open time counts. Each call of <c>RunRounds</c> plans as a new leader would.</content>
public sealed partial class ScheduleAlertTests
{
    private static ScheduleDefinition Once => Hourly with { Timetable = Hourly.Timetable with { Count = 1 } };

    [Fact]
    public void The_time_before_an_opening_does_not_count()
    {
        SetHours((300, 600));
        Put(Hourly);

        PassUntil(400);

        Assert.Equal([310], AlertMinutes);
        Assert.Equal(At(310), Row.Watch.OverdueSince);
    }

    [Fact]
    public void A_success_soon_after_the_opening_is_in_time_even_before_the_leader_has_looked()
    {
        SetHours((300, 600));
        Put(Once);
        PassUntil(60);
        _vnode.Now = At(305);

        Deliver(hour: 9);

        Assert.Empty(Alerts);
    }

    [Fact]
    public void The_next_open_job_gets_only_open_time_too()
    {
        SetHours((300, 304), (400, 600));
        Put(Hourly);
        PassUntil(302);

        Deliver(hour: 9);
        PassUntil(420);

        Assert.Equal([406], AlertMinutes);
    }

    [Fact]
    public void Removed_hours_leave_the_closed_time_uncounted()
    {
        SetHours((300, 600));
        Put(Once);
        PassUntil(200);

        SetHours();
        PassUntil(400);

        Assert.Equal([210], AlertMinutes);
    }

    [Fact]
    public void Added_hours_apply_to_the_present_wait()
    {
        SetHours();
        Put(Once);
        PassUntil(65);

        SetHours((0, 66), (300, 600));
        PassUntil(400);

        Assert.Equal([304], AlertMinutes);
    }

    [Fact]
    public void A_leader_that_stays_notices_new_hours()
    {
        SetHours((300, 600));
        Put(Once);
        PassUntil(200);
        var rounds = new ScheduleRounds(_vnode.Machine, new SchedulePlanner(UtcOnly.Instance), _routes);
        Assert.Empty(rounds.Plan(new MonoMs(1), _vnode.Now));
        Assert.Empty(rounds.Plan(new MonoMs(1_000), _vnode.Now));

        SetHours((190, 600));
        _vnode.Apply(Assert.Single(rounds.Plan(new MonoMs(2_000), _vnode.Now)).Command);

        Assert.Equal(At(210), _vnode.Machine.NextWake);
    }

    [Fact]
    public void Routes_that_are_not_confirmed_cause_no_alert()
    {
        Put(Once);
        PassUntil(65);
        var planner = new SchedulePlanner(UtcOnly.Instance);
        var rounds = new ScheduleRounds(_vnode.Machine, planner, _routes) { AreRoutesUnproven = true };

        Assert.Empty(rounds.Plan(new MonoMs(1), At(75)));
    }

    [Theory]
    [InlineData(200, 306)]
    [InlineData(700, 700)]
    public void A_restore_keeps_the_open_time_that_has_passed(long restoreMinute, long alertMinute)
    {
        SetHours((0, 64), (300, 600));
        Put(Once);
        PassUntil(62);

        Restore(_vnode.Machine.GetSchedule(Key)!.EncodeRow(), restoreMinute);
        PassUntil(710);

        Assert.Equal([alertMinute], AlertMinutes);
        Assert.Equal(At(306), Row.Watch.OverdueSince);
    }

    [Fact]
    public void An_outage_in_closed_hours_causes_no_alert()
    {
        SetHours((300, 600));
        Put(Hourly with { Missed = MissedPolicy.None });
        _vnode.Now = At(200);

        PassUntil(309);

        Assert.Empty(Alerts);
    }

    /// <summary>The oracle counts each minute by the hours that are in force during it.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    [InlineData(6)]
    public void The_alert_comes_after_exactly_its_open_time_while_hours_and_leaders_change(int seed)
    {
        const int AfterMinutes = 90;
        var random = new Random(seed);
        var open = DrawHours(random);
        Put(Once with { Alert = Once.Alert! with { AfterMs = AfterMinutes * MinuteMs } });
        PassUntil(60);

        var minute = 60;
        for (var openCount = 0; openCount < AfterMinutes; minute++)
        {
            Assert.Empty(Alerts);
            if (random.Next(20) == 0)
            {
                open = DrawHours(random);
                _vnode.Restart();
            }

            openCount += Array.Exists(open, range => range.From <= minute && minute < range.To) ? 1 : 0;
            PassUntil(minute + 1);
        }

        Assert.Equal([minute], AlertMinutes);
    }

    private (int From, int To)[] DrawHours(Random random)
    {
        (int, int)[] open = [.. Enumerable.Range(0, 24).Select(index => (30 * index) + random.Next(15))
            .Select(from => (from, from + 1 + random.Next(25)))];
        SetHours(open);
        return open;
    }

    /// <summary>Sets the open minutes of the schedule's route. Without any, the route has no hours.</summary>
    private void SetHours(params (int From, int To)[] open)
    {
        const int FirstMinute = 8 * 60;
        const byte EveryDay = 0x7F;
        var ranges = open.Select(range => new WeeklyRange(EveryDay, FirstMinute + range.From, FirstMinute + range.To));
        _routes.Put(new Route
        {
            Key = AVnode.Route,
            WebhookUrl = "http://recipient.test/",
            Revision = new CommandNumber(_routes.Revision.Value + 1),
            Hours = open.Length == 0 ? null : new WeeklyHours { Ranges = [.. ranges] },
        });
    }
}
