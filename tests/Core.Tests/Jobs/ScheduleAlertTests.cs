using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Node;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Tests.Jobs;

/// <summary>An hourly schedule that alerts after ten minutes. Minutes count from 08:00, and its first time is 09:00.
/// </summary>
public sealed partial class ScheduleAlertTests
{
    private const long MinuteMs = 60_000;
    private static readonly JobKey Key = AVnode.Key("s");

    private static readonly ScheduleDefinition Hourly = new()
    {
        Timetable = new Timetable { Cron = "0 * * * *" },
        Content = new JobContent { Route = AVnode.Route, Meta = "1"u8.ToArray() },
        KeepLast = 10,
        Alert = new AlertTerms(AVnode.OtherRoute, 10 * MinuteMs),
    };

    private readonly RouteTable _routes = new();
    private AVnode _vnode = new();

    private ScheduleRow Row => _vnode.Machine.GetSchedule(Key)!.Row;

    private List<JobView> Alerts => Read(new ListJobs { Range = new("shop", ""), Route = AVnode.OtherRoute });

    private List<long> AlertMinutes => [.. Alerts.Select(alert => (alert.TriggerTime - At(0)) / MinuteMs).Order()];

    private int OverdueCount
    {
        get
        {
            var listed = Read(new ListSchedules { Range = new("shop", ""), IsOverdueOnly = true });
            Assert.Equal(listed.Count, _vnode.Machine.OverdueScheduleCount);
            return listed.Count;
        }
    }

    [Fact]
    public void A_success_in_time_causes_no_alert()
    {
        Put(Hourly);
        PassUntil(69);

        Deliver(hour: 9);
        PassUntil(119);

        Assert.Empty(Alerts);
        Assert.Equal(At(69), Row.Watch.SucceededAt);
    }

    [Fact]
    public void A_run_of_failures_has_one_alert_and_is_overdue_until_the_next_success()
    {
        Put(Hourly);
        PassUntil(69);
        Assert.Equal(0, OverdueCount);

        PassUntil(200);
        _vnode.Restart();
        Assert.Equal(1, OverdueCount);

        Deliver(hour: 11);
        Assert.Equal(0, OverdueCount);

        PassUntil(255);
        Assert.Equal([70, 250], AlertMinutes);
    }

    [Fact]
    public void Old_jobs_that_succeed_one_by_one_cause_no_further_alerts()
    {
        Put(Hourly);
        PassUntil(200);

        Deliver(hour: 9);
        PassUntil(201);
        Deliver(hour: 10);
        PassUntil(202);
        Deliver(hour: 11);
        PassUntil(239);

        Assert.Equal([70], AlertMinutes);
    }

    [Fact]
    public void After_a_success_the_next_open_job_has_its_own_deadline()
    {
        Put(Hourly with { Alert = Hourly.Alert! with { AfterMs = 90 * MinuteMs } });
        PassUntil(130);

        Deliver(hour: 9);
        PassUntil(230);

        Assert.Equal([210], AlertMinutes);
    }

    [Fact]
    public void A_late_success_is_reported_even_before_the_leader_has_looked()
    {
        Put(Hourly);
        PassUntil(60);
        _vnode.Now = At(71);

        Deliver(hour: 9);

        Assert.Equal([71], AlertMinutes);
        Assert.Equal(0, OverdueCount);
    }

    [Fact]
    public void A_schedule_that_has_ended_still_reports_its_last_time()
    {
        Put(Hourly with { Timetable = Hourly.Timetable with { Count = 1 } });

        PassUntil(130);

        Assert.Equal([70], AlertMinutes);
    }

    [Fact]
    public void A_full_vnode_reports_the_time_that_it_skips()
    {
        _vnode = new AVnode(new JobOptions { LiveJobsMax = 1 });
        Put(Hourly);
        _vnode.Create("filler");

        PassUntil(75);

        Assert.Equal(SkipReason.Limit, Assert.Single(Row.Skips).Reason);
        Assert.Equal([70], AlertMinutes);
    }

    [Fact]
    public void An_outage_is_reported_when_it_has_ended()
    {
        Put(Hourly with { Missed = MissedPolicy.None });
        _vnode.Now = At(150);

        PassUntil(150);

        Assert.Equal([150], AlertMinutes);
        Assert.Equal(At(70), Row.Watch.OverdueSince);
    }

    [Fact]
    public void A_successful_run_covers_only_the_missed_times_before_it()
    {
        Put(Hourly with { Missed = MissedPolicy.None });
        _vnode.Now = At(90);
        Deliver(StartRun());
        _vnode.Now = At(200);

        PassUntil(200);

        Assert.Equal([200], AlertMinutes);
        Assert.Equal(At(130), Row.Watch.OverdueSince);
    }

    [Theory]
    [InlineData(MissedPolicy.Latest, 210)]
    [InlineData(MissedPolicy.None, 250)]
    public void A_pause_ends_the_wait_and_its_times_count_from_the_resume(MissedPolicy missed, long minute)
    {
        Put(Hourly with { Missed = missed });
        PassUntil(65);

        _vnode.Apply(new PauseSchedule { Key = Key, Time = _vnode.Now });
        PassUntil(200);
        _vnode.Apply(new ResumeSchedule { Key = Key, Time = _vnode.Now });
        PassUntil(255);

        Assert.Equal([minute], AlertMinutes);
    }

    [Fact]
    public void A_withdrawn_job_is_not_awaited()
    {
        Put(Hourly);
        _vnode.Now = At(60) - 100;
        RunRounds();

        Put(Hourly with { Timetable = new Timetable { Cron = "0 12 * * *" } });
        PassUntil(100);

        Assert.Empty(Alerts);
    }

    [Fact]
    public void New_terms_apply_to_the_present_wait()
    {
        Put(Hourly);
        PassUntil(65);

        Put(Hourly with { Alert = Hourly.Alert! with { AfterMs = 20 * MinuteMs } });
        PassUntil(100);

        Assert.Equal([80], AlertMinutes);
    }

    [Fact]
    public void A_deleted_schedule_is_not_overdue()
    {
        Put(Hourly);
        PassUntil(75);

        _vnode.Apply(new DeleteSchedule { Key = Key, Time = _vnode.Now });

        Assert.Equal(0, OverdueCount);
        Assert.Equal(JobState.Scheduled, Assert.Single(Alerts).State);
    }

    [Fact]
    public void A_schedule_without_an_alert_shows_its_last_success_but_does_not_store_it()
    {
        Put(Hourly with { Alert = null });
        PassUntil(62);
        Deliver(hour: 9);
        PassUntil(140);

        var listed = Assert.Single(Read(new ListSchedules { Range = new("shop", ""), FindsSuccess = true }));

        Assert.Equal(At(62), listed.Row.Watch.SucceededAt);
        Assert.Equal(default, Row.Watch);
        Assert.Empty(Alerts);
    }

    /// <summary>A backup reads the schedule at one minute, and the jobs at minute 75.</summary>
    [Theory]
    [InlineData(59, false, 1)]
    [InlineData(65, false, 1)]
    [InlineData(75, false, 1)]
    [InlineData(65, true, 0)]
    public void A_restore_neither_repeats_nor_loses_an_alert(int minute, bool succeeds, int alertCount)
    {
        Put(Hourly);
        PassUntil(minute);
        var row = _vnode.Machine.GetSchedule(Key)!.EncodeRow();
        if (succeeds)
        {
            Deliver(hour: 9);
        }

        PassUntil(75);

        Restore(row, minute: 90);
        PassUntil(110);

        Assert.Equal(alertCount, Alerts.Count);
        Assert.Equal(alertCount, OverdueCount);
    }

    private static UnixMs At(long minute) => new(1_800_000_000_000 + (minute * MinuteMs));

    private void Put(ScheduleDefinition definition) => Assert.True(_vnode.Apply(
        new PutSchedule { Key = Key, Time = _vnode.Now, RouteRevision = new(1), Definition = definition }).IsOk);

    private void Deliver(int hour) => Deliver($"{{s}}@2027-01-15T{hour:00}:00:00");

    private void Deliver(string id) => Assert.True(_vnode.Resolve(id, _vnode.Claim(id), OutcomeKind.Complete).IsOk);

    private string StartRun()
    {
        var answer = _vnode.Apply(new RunSchedule { Key = Key, Time = _vnode.Now });
        Assert.True(answer.IsOk);
        return OccurrenceId.Of(Key.Id, OccurrenceId.NameOfRun(answer.Version));
    }

    /// <summary>Goes on in a new vnode, with the present jobs and an earlier row of the schedule.</summary>
    private void Restore(ReadOnlyMemory<byte> row, long minute)
    {
        var jobs = Read(new ListBackupRows { Range = new("shop", "") });
        var block = new RestoreBlock
        {
            NumbersFrom = new(1_000),
            Jobs = jobs.ConvertAll(job => (job.Key, JobRow.Decode(job.Row)!)),
        };
        _vnode = new AVnode { Now = At(minute) };
        Assert.True(_vnode.Apply(new RestoreJobs { Key = Key, Time = _vnode.Now, Block = block.Encode() }).IsOk);
        Assert.True(_vnode.Apply(new RestoreSchedule { Key = Key, Time = _vnode.Now, Row = row }).IsOk);
    }

    private void PassUntil(long minute)
    {
        RunRounds();
        while (_vnode.Now < At(minute))
        {
            _vnode.Now += MinuteMs;
            RunRounds();
        }
    }

    private void RunRounds()
    {
        var planner = new SchedulePlanner(UtcOnly.Instance);
        var rounds = new ScheduleRounds(_vnode.Machine, planner, _routes);
        while (rounds.Plan(new MonoMs(1), _vnode.Now) is [var planned, ..])
        {
            Assert.True(_vnode.Apply(planned.Command with { IsRouteDeleted = false }).IsOk);
        }
    }

    private List<T> Read<T>(ListCall<T> call)
        where T : class, IListItem => [.. ((ListPage<T>)call.Read(_vnode.Machine).Last()!.Value.Body!).Items];
}
