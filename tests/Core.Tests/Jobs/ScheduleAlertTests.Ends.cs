using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Schedules;

namespace TimeMachine.Core.Tests.Jobs;

/// <content>The end of the overdue state, and the message about it.</content>
public sealed partial class ScheduleAlertTests
{
    private static ScheduleDefinition Recovering => Hourly with { Alert = Hourly.Alert! with { OnRecovery = true } };

    private List<string> Metas => [.. Alerts.OrderBy(alert => alert.TriggerTime).Select(MetaOf)];

    [Fact]
    public void A_success_reports_the_end_of_an_alert_once()
    {
        Put(Recovering);
        PassUntil(125);

        Deliver(hour: 9);
        Deliver(hour: 10);

        var common = $$"""
            "db":"shop","collection":"invoices","schedule":"s","route":"billing","state":"STATE",
            "nominal_time":{{At(60).Value}},"overdue_since":{{At(70).Value}}
            """.ReplaceLineEndings("");
        Assert.Equal(
            [
                $$"""{"type":"timemachine.schedule.overdue",{{common.Replace("STATE", "overdue")}}}""",
                $$"""{"type":"timemachine.schedule.recovered",{{common.Replace("STATE", "recovered")}},"""
                    + $"\"last_success_at\":{At(125).Value}}}",
            ],
            Metas);
    }

    [Fact]
    public void An_alert_below_level_5_has_no_type()
    {
        _vnode.Level = new FeatureLevel(4);
        Put(Hourly);

        PassUntil(75);

        Assert.StartsWith("""{"db":""", Assert.Single(Metas));
    }

    [Theory]
    [InlineData("pause", 65, 0)]
    [InlineData("pause", 75, 2)]
    [InlineData("delete", 75, 2)]
    [InlineData("remove the alert", 75, 2)]
    public void Every_other_end_of_the_overdue_state_is_reported_too(string change, long minute, int messageCount)
    {
        Put(Recovering);
        PassUntil(minute);

        ScheduleCommand command = change switch
        {
            "pause" => new PauseSchedule(),
            "delete" => new DeleteSchedule(),
            _ => new PutSchedule { Definition = Hourly with { Alert = null } },
        };
        Assert.True(_vnode.Apply(command with { Key = Key, Time = _vnode.Now }).IsOk);

        Assert.Equal((messageCount, 0), (Alerts.Count, OverdueCount));
    }

    [Fact]
    public void The_end_of_an_alert_that_is_not_sent_yet_is_due_after_it()
    {
        Put(Recovering);
        PassUntil(60);
        _vnode.Now = At(71);

        Deliver(hour: 9);

        Assert.Equal([At(71), At(71) + 1_000], Alerts.Select(alert => alert.TriggerTime).Order());
        Assert.Contains("recovered", Metas[1]);
    }

    [Fact]
    public void A_restore_does_not_repeat_the_end_of_an_alert()
    {
        Put(Recovering);
        PassUntil(75);
        var row = _vnode.Machine.GetSchedule(Key)!.EncodeRow();
        Deliver(hour: 9);

        Restore(row, minute: 90);

        Assert.Equal((2, 0), (Alerts.Count, OverdueCount));
    }

    [Theory]
    [InlineData(4, OverlapPolicy.Skip, 1)]
    [InlineData(5, OverlapPolicy.Skip, 0)]
    [InlineData(5, OverlapPolicy.Allow, 0)]
    public void A_run_that_began_before_the_missed_time_ends_the_overdue_state(
        ushort level, OverlapPolicy overlap, int overdueCount)
    {
        _vnode.Level = new FeatureLevel(level);
        Put(Hourly with { Overlap = overlap });
        PassUntil(55);
        var run = StartRun();
        PassUntil(75);

        Deliver(run);

        Assert.Equal(overdueCount, OverdueCount);
    }

    [Theory]
    [InlineData(OverlapPolicy.Skip, 0)]
    [InlineData(OverlapPolicy.Allow, 1)]
    public void An_earlier_run_that_succeeds_in_time_covers_only_a_time_that_it_has_displaced(
        OverlapPolicy overlap, int alertCount)
    {
        Put(Hourly with { Overlap = overlap });
        PassUntil(55);
        var run = StartRun();
        PassUntil(65);

        Deliver(run);
        PassUntil(100);

        Assert.Equal(alertCount, Alerts.Count);
    }

    private static string MetaOf(JobView job) => System.Text.Encoding.UTF8.GetString(job.Content.Meta.Span);
}
