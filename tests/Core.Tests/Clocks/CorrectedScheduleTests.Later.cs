using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Timetables;
using static TimeMachine.Core.Tests.Clocks.CorrectionSteps;

namespace TimeMachine.Core.Tests.Clocks;

/// <content>The clock jumps beyond the time from which the schedule has returned.</content>
public sealed partial class CorrectedScheduleTests
{
    private const long Day = 24 * 60;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_second_step_ahead_loses_no_run(bool hasOverlap)
    {
        Put(EachMinute with { Overlap = OverlapPolicy.Skip });
        Pass(1);
        RunAhead(Year, minutes: 1, delivers: !hasOverlap);
        Pass(1);
        RunAhead(2 * Year, minutes: 2);

        Pass(1);

        Assert.Equal([1, 2, 3, 5, 6], Minutes.Where(static minute => minute < 100));
        Assert.Equal(new SkippedTimes(SkipReason.Outage, 1, At(4), At(4)), Assert.Single(Row.Skips));
        Assert.Equal(1, Row.SkippedCount);
    }

    [Fact]
    public void A_daily_time_that_passes_during_a_second_step_ahead_runs_at_the_correction()
    {
        Put(EachMinute with { Timetable = new Timetable { EveryMs = Day * MinuteMs, Anchor = At(1) } });
        RunAhead(2 * Day, minutes: 0);
        RunRounds();
        RunAhead(5 * Day, minutes: 2);

        RunRounds();

        Assert.Equal([Day + 1, (4 * Day) + 1, (5 * Day) + 1, 1], Minutes);
    }

    [Fact]
    public void The_policy_applies_to_an_outage_that_ends_after_the_time_of_an_earlier_step()
    {
        Put(EachMinute with { Missed = MissedPolicy.All, MissedWindowMs = 5 * MinuteMs });
        RunAhead(20, minutes: 0);
        Pass(12);
        Put(Row.Definition with { MissedWindowMs = HourMs });

        _vnode.Now = At(21);
        RunRounds();

        Assert.Equal(Enumerable.Range(1, 21).Select(static minute => (long)minute), Minutes.Order());
    }
}
