using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Node;
using TimeMachine.Core.Tests.Flow;
using TimeMachine.Core.Tests.Jobs;
using TimeMachine.Core.Timetables;
using static TimeMachine.Core.Tests.Clocks.CorrectionSteps;

namespace TimeMachine.Core.Tests.Clocks;

/// <summary>A schedule for each minute, whose clock is wrong for a while. Minutes count from its creation.</summary>
public sealed partial class CorrectedScheduleTests
{
    private const long MinuteMs = 60_000;
    private const long Year = YearMs / MinuteMs;
    private static readonly JobKey Key = AVnode.Key("s");
    private static readonly UnixMs Start = new AVnode().Now;

    private static readonly ScheduleDefinition EachMinute = new()
    {
        Timetable = new Timetable { Cron = "* * * * *" },
        Content = new JobContent { Route = AVnode.Route, Meta = "1"u8.ToArray() },
        KeepLast = 2,
    };

    private static readonly ScheduleDefinition WithAlert =
        EachMinute with { Alert = new AlertTerms(AVnode.OtherRoute, 2 * MinuteMs) };

    private readonly List<(long Minute, string Id)> _created = [];
    private AVnode _vnode = new();

    private ScheduleRow Row => _vnode.Machine.GetSchedule(Key)!.Row;

    private List<long> Minutes => _created.ConvertAll(static job => job.Minute);

    [Theory]
    [InlineData(60, "* * * * *")]
    [InlineData(Year, "* * * * *")]
    [InlineData(Year, "")]
    public void A_schedule_plans_from_the_corrected_time_and_repeats_no_run(long step, string cron)
    {
        Put(EachMinute with { Timetable = new Timetable { Cron = cron, EveryMs = cron == "" ? MinuteMs : 0 } });
        Pass(1);
        RunAhead(step, minutes: 3);

        Pass(2);
        _vnode.Now = At(step);
        Pass(5);

        // Minutes 2 to 4 have passed while the clock was wrong. They are missed, so the latest one runs.
        Assert.Equal([1, step + 1, step + 2, step + 3, step + 4, 4, 5, 6, step, step + 5], Minutes);
        Assert.Equal(step + 5, Row.HandledCount - Row.Skips.Single(IsDuplicate).Count);
    }

    [Theory]
    [InlineData(MissedPolicy.None, new long[] { 5 })]
    [InlineData(MissedPolicy.All, new long[] { 2, 3, 4, 5 })]
    public void The_times_that_have_passed_under_the_wrong_clock_are_missed(MissedPolicy policy, long[] expected)
    {
        Put(EachMinute with { Missed = policy, MissedWindowMs = 5 * MinuteMs });
        Pass(1);
        RunAhead(Year, minutes: 3);

        Pass(1);

        Assert.Equal(expected, Minutes.Where(static minute => minute is > 1 and < 100));
        Assert.DoesNotContain(Row.Skips, skipped => skipped.Last > _vnode.Now);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_time_runs_before_the_start_of_its_timing(bool isUpdate)
    {
        if (isUpdate)
        {
            Put(EachMinute with { Timetable = new Timetable { Cron = "0 0 1 1 *" } });
            RunRounds();
        }

        _vnode.Now = At(100);
        Put(EachMinute);
        _vnode.SetBack(50 * MinuteMs);
        Pass(2);

        _vnode.Now = At(100);
        _vnode.RewindWaits();
        Pass(2);

        Assert.Equal([101, 102], Minutes);
        Assert.Equal(0, Row.SkippedCount);
    }

    [Fact]
    public void A_clock_that_is_years_behind_does_not_use_up_the_count()
    {
        Put(EachMinute with { Timetable = new Timetable { Cron = "30 * * * *", Count = 1 } });

        RunBehind(27 * Year);
        Pass(30);

        Assert.Equal([30], Minutes);
        Assert.Equal(0, Row.SkippedCount);
    }

    [Fact]
    public void A_schedule_continues_if_the_clock_is_ahead_and_then_behind()
    {
        Put(EachMinute);
        _vnode.Now += YearMs;
        RunRounds();
        _vnode.SetBack(8 * YearMs);
        RunRounds();

        _vnode.Now = At(0);
        _vnode.RewindWaits();
        Pass(2);

        Assert.Equal([Year, 1, 2], Minutes);
    }

    [Theory]
    [InlineData(160)]
    [InlineData(151)]
    public void A_clock_that_is_behind_repeats_no_run_from_before_a_restore(long step)
    {
        Put(EachMinute with { Timetable = new Timetable { Cron = "30 * * * *" } });
        var row = _vnode.Machine.GetSchedule(Key)!.EncodeRow();
        _vnode = new AVnode { Now = At(180) };
        Assert.True(_vnode.Apply(new RestoreSchedule { Key = Key, Time = _vnode.Now, Row = row }).IsOk);

        RunBehind(step, minutes: 2);
        Pass(30);

        Assert.Equal([210], Minutes);
    }

    [Theory]
    [InlineData(SkipReason.Overlap, MissedPolicy.Latest)]
    [InlineData(SkipReason.Overlap, MissedPolicy.All)]
    [InlineData(SkipReason.Paused, MissedPolicy.Latest)]
    [InlineData(SkipReason.Paused, MissedPolicy.None)]
    [InlineData(SkipReason.Outage, MissedPolicy.None)]
    public void A_clock_that_is_briefly_behind_runs_no_skipped_time(SkipReason reason, MissedPolicy policy)
    {
        var timetable = new Timetable { Cron = "*/10 * * * *" };
        Put(WithAlert with { Timetable = timetable, Missed = policy, Overlap = OverlapPolicy.Skip });
        if (reason == SkipReason.Overlap)
        {
            Pass(40, delivers: false);
            _vnode.Run(_created[0].Id);
        }
        else if (reason == SkipReason.Paused)
        {
            _vnode.Apply(new PauseSchedule { Key = Key, Time = _vnode.Now });
            _vnode.Apply(new ResumeSchedule { Key = Key, Time = _vnode.Now = At(40) });
        }

        _vnode.Now = At(40) + 30_000;
        RunRounds();
        Assert.Contains(Row.Skips, skipped => skipped.Reason == reason);
        _created.Clear();

        RunBehind(15);
        Pass(10);

        Assert.Equal([50], Minutes);
    }

    [Fact]
    public void A_step_back_over_times_that_have_run_only_delays_the_next_one()
    {
        Put(EachMinute);
        Pass(5);

        _vnode.SetBack(3 * MinuteMs);
        Pass(4);

        Assert.Equal([1, 2, 3, 4, 5, 6], Minutes);
        Assert.Empty(Row.Skips);
    }

    [Fact]
    public void A_resume_under_the_wrong_clock_skips_no_coming_time()
    {
        Put(EachMinute with { Timetable = new Timetable { Cron = "30 * * * *" }, Missed = MissedPolicy.None });
        _vnode.Apply(new PauseSchedule { Key = Key, Time = _vnode.Now });
        _vnode.Now += HourMs;
        _vnode.Apply(new ResumeSchedule { Key = Key, Time = _vnode.Now });

        _vnode.SetBack(HourMs);
        Pass(30);

        Assert.Equal([30], Minutes);
    }

    [Fact]
    public void Finished_jobs_of_future_times_make_room_for_new_ones()
    {
        Put(EachMinute);
        RunAhead(Year, minutes: 3);

        Pass(2);

        Assert.All(_created[^2..], job => Assert.Equal(JobState.Delivered, _vnode.StateOf(job.Id)));
    }

    [Theory]
    [InlineData(OverlapPolicy.Skip)]
    [InlineData(OverlapPolicy.Wait)]
    public void An_unfinished_job_of_a_future_time_keeps_its_time_and_blocks_nothing(OverlapPolicy overlap)
    {
        Put(EachMinute with { Overlap = overlap });
        RunAhead(Year, minutes: 1, delivers: false);

        Pass(2);

        Assert.Equal([Year, 1, 2, 3], Minutes);
        Assert.Equal(At(Year), _vnode.Get(_created[0].Id)!.Due);
    }

    [Fact]
    public void An_attempt_from_before_the_correction_blocks_only_while_it_runs()
    {
        Put(EachMinute with { Overlap = OverlapPolicy.Wait });
        _vnode.Now += YearMs;
        RunRounds(delivers: false);
        var claim = _vnode.Claim(_created[0].Id);
        _vnode.SetBack(YearMs);
        Pass(1);
        Assert.Equal([Year], Minutes);

        _vnode.Resolve(_created[0].Id, claim, OutcomeKind.Retry);
        Pass(1);

        Assert.Equal([Year, 2], Minutes);
    }

    [Fact]
    public void A_schedule_that_has_forgotten_its_ranges_continues_and_repeats_no_run()
    {
        Put(EachMinute with { Missed = MissedPolicy.None });
        Pass(1);
        _vnode.Now += YearMs;
        for (var i = 0; i < 2 * FilledRanges.RangesMax; i++)
        {
            _vnode.Now += 3 * MinuteMs;
            Pass(1);
        }

        _vnode.SetBack(YearMs);
        var countBefore = _created.Count;
        Pass(3);
        var countAfter = _created.Count;
        _vnode.Now = At(Year);
        Pass(20);

        Assert.Equal(countBefore + 3, countAfter);
        Assert.Distinct(Minutes);
    }

    [Fact]
    public void Failures_after_the_correction_cause_an_alert()
    {
        Put(WithAlert);
        RunAhead(Year, minutes: 3);
        Pass(1);
        Assert.False(Row.Watch.IsOverdue);

        Pass(3, delivers: false);

        Assert.True(Row.Watch.IsOverdue);
    }

    [Fact]
    public void A_success_from_before_the_correction_excuses_no_later_failure()
    {
        Put(WithAlert);
        _vnode.Now += YearMs;
        RunRounds(delivers: false);
        var claim = _vnode.Claim(_created[0].Id);
        _vnode.SetBack(YearMs);

        _vnode.Resolve(_created[0].Id, claim, OutcomeKind.Complete);
        Assert.False(Row.Watch.IsOverdue);
        Pass(3, delivers: false);

        Assert.True(Row.Watch.IsOverdue);
    }

    [Fact]
    public void An_alert_about_a_future_time_ends_with_the_next_success()
    {
        Put(WithAlert);
        _vnode.Now += YearMs;
        Pass(1);
        Pass(3, delivers: false);
        _vnode.SetBack(YearMs);
        Assert.True(Row.Watch.IsOverdue);

        Pass(1);

        Assert.False(Row.Watch.IsOverdue);
    }

    [Fact]
    public void A_schedule_that_was_left_ahead_before_the_upgrade_continues()
    {
        _vnode.Level = new FeatureLevel(4);
        Put(EachMinute);
        RunAhead(Year, minutes: 0);
        Pass(1);
        Assert.Equal([Year], Minutes);

        _vnode.Level = new FeatureLevel(5);
        _vnode.Create("any");
        _vnode.RewindWaits();
        RunRounds();

        Assert.Equal([Year, 1], Minutes);
    }

    [Fact]
    public void A_backup_from_a_wrong_clock_continues_at_its_restore()
    {
        Put(EachMinute);
        _vnode.Now += YearMs;
        RunRounds();
        var row = _vnode.Machine.GetSchedule(Key)!.EncodeRow();
        _vnode = new AVnode { Now = At(10) };

        Assert.True(_vnode.Apply(new RestoreSchedule { Key = Key, Time = _vnode.Now, Row = row }).IsOk);
        Pass(1);

        Assert.Equal([Year, 11], Minutes);
    }

    private static UnixMs At(long minute) => Start + (minute * MinuteMs);

    private static bool IsDuplicate(SkippedTimes skipped) => skipped.Reason == SkipReason.Duplicate;

    private void Put(ScheduleDefinition definition) => Assert.True(_vnode.Apply(
        new PutSchedule { Key = Key, Time = _vnode.Now, RouteRevision = new(1), Definition = definition }).IsOk);

    /// <summary>Steps the clock forward, lets it run, and corrects it.</summary>
    private void RunAhead(long step, int minutes, bool delivers = true)
    {
        _vnode.Now += step * MinuteMs;
        Pass(minutes, delivers);
        _vnode.SetBack(step * MinuteMs);
    }

    /// <summary>Steps the clock back, lets it run, and corrects it.</summary>
    private void RunBehind(long step, int minutes = 0)
    {
        RunRounds();
        _vnode.SetBack(step * MinuteMs);
        Pass(minutes);
        _vnode.Restart();
        _vnode.Now += step * MinuteMs;
        _vnode.RewindWaits();
    }

    private void Pass(int minutes, bool delivers = true)
    {
        RunRounds(delivers);
        for (var i = 0; i < minutes; i++)
        {
            _vnode.Now += MinuteMs;
            RunRounds(delivers);
        }
    }

    private void RunRounds(bool delivers = true)
    {
        var planner = new SchedulePlanner(UtcOnly.Instance);
        var rounds = new ScheduleRounds(_vnode.Machine, planner, new RouteTable());
        while (rounds.Plan(new MonoMs(1), _vnode.Now) is [var planned, ..])
        {
            Assert.True(_vnode.Apply(planned.Command with { IsRouteDeleted = false }).IsOk);
            foreach (var created in _vnode.Output.ScheduleEvents.FindAll(IsCreated))
            {
                _created.Add(((created.Nominal - Start) / MinuteMs, created.Key.Id));
                if (delivers)
                {
                    _vnode.Run(created.Key.Id);
                }
            }
        }

        static bool IsCreated(ScheduleEvent happened) => happened.Kind == ScheduleEventKind.Created;
    }
}
