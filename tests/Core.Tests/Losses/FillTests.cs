using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Jobs.Losses;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Tests.Flow;
using TimeMachine.Core.Tests.Jobs;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Tests.Losses;

/// <summary>A fill writes only what a vnode has lost since the backup began.</summary>
public sealed class FillTests
{
    private static readonly JobKey Schedule = AVnode.Key("s");
    private readonly AVnode _vnode = new();

    [Fact]
    public void An_intact_vnode_takes_no_job_whose_retention_has_ended()
    {
        _vnode.Create("cancelled");
        _vnode.Create("delivered");
        var backup = _vnode.BackUp();
        _vnode.Ask(JobCommandKind.Cancel, "cancelled");
        _vnode.Run("delivered");
        _vnode.EndRetention();
        var before = _vnode.Machine.ContentHash;

        var filledCount = _vnode.Send(_vnode.Recovered().RequestsOf(backup)) + _vnode.Fill(backup);

        Assert.Equal((0, before), (filledCount, _vnode.Machine.ContentHash));
        Assert.Empty(_vnode.RequestsOf(backup));
    }

    [Fact]
    public void Only_missing_keys_within_the_lost_ranges_are_filled()
    {
        string[] ids = ["lost", "rewritten", "cancelled"];
        Array.ForEach(ids, id => _vnode.Create(id));
        var backup = _vnode.BackUp();
        var repaired = new AVnode { Now = _vnode.Now };
        var ranges = ids[..2].Select(static id => KeyRange.Of(RowSpace.Jobs, AVnode.Key(id)));
        repaired.Machine.VNode.Losses.Record(repaired.Now, ranges);
        repaired.Create("rewritten");
        repaired.Restart();

        repaired.Send(_vnode.Recovered().RequestsOf(backup));

        Assert.Equal([JobState.Unknown, JobState.Scheduled, null], ids.Select(repaired.StateOf));
    }

    [Fact]
    public void A_lost_version_replaces_a_finished_one_only_if_it_is_newer()
    {
        string[] ids = ["rewritten", "cancelled"];
        var repaired = new AVnode();
        foreach (var vnode in new[] { _vnode, repaired })
        {
            Array.ForEach(ids, id => vnode.Create(id));
            vnode.Ask(JobCommandKind.Cancel, "rewritten");
        }

        _vnode.Apply(_vnode.UpsertOf("rewritten"));
        var backup = _vnode.BackUp();
        repaired.Ask(JobCommandKind.Cancel, "cancelled");
        repaired.Now = _vnode.Now;
        repaired.Machine.VNode.Losses.Record(repaired.Now, [KeyRange.All]);

        repaired.Fill(backup);

        Assert.Equal([JobState.Unknown, JobState.Cancelled], ids.Select(repaired.StateOf));
    }

    [Fact]
    public void A_backup_that_began_after_the_loss_fills_nothing()
    {
        var vnode = _vnode.Recovered();
        vnode.Create("a");
        var backup = vnode.BackUp();
        vnode.Ask(JobCommandKind.Cancel, "a");
        vnode.EndRetention();

        Assert.Equal(0, vnode.Fill(backup));
    }

    [Fact]
    public void A_repeat_brings_back_no_job_that_its_owner_has_ended_until_the_next_loss()
    {
        _vnode.Create("a");
        var backup = _vnode.BackUp();
        var vnode = _vnode.Recovered();
        var requests = vnode.RequestsOf(backup);
        var firstCount = vnode.Fill(backup);
        vnode.Ask(JobCommandKind.Cancel, "a");
        vnode.EndRetention();
        vnode.Restart();

        var repeatedCount = vnode.Send(requests) + vnode.Fill(backup);
        vnode.Apply(new RestartVNode { Time = vnode.Now, NumbersFrom = new LogIndex(1L << 31) });

        Assert.Equal((1, 0, 1), (firstCount, repeatedCount, vnode.Fill(backup)));
    }

    [Fact]
    public void A_delivered_job_comes_back_as_it_was_and_a_dead_one_in_doubt()
    {
        _vnode.Create("delivered");
        _vnode.Run("delivered");
        _vnode.Create("dead");
        _vnode.Run("dead", OutcomeKind.Dead);
        var backup = _vnode.BackUp();
        var vnode = _vnode.Recovered();

        vnode.Fill(backup);

        Assert.Equal((JobState.Delivered, JobState.Unknown), (vnode.StateOf("delivered"), vnode.StateOf("dead")));
    }

    [Fact]
    public void A_block_with_an_unfinished_job_is_refused()
    {
        _vnode.Create("a");
        var backup = _vnode.BackUp();
        var vnode = _vnode.Recovered();
        var restore = vnode.RestoreOf(backup) with { Case = Core.Node.RestoreCase.NewCluster };
        var block = Assert.Single(restore.RequestsFor(backup.Jobs)).Block;

        var answer = vnode.Apply(Assert.Single(vnode.RequestsOf(backup)).Command with
        {
            Key = AVnode.Key("a"),
            Rows = block,
        });

        Assert.Equal((ErrorCode.InvalidRequest, null), (answer.Code, vnode.Get("a")));
    }

    [Fact]
    public void A_schedule_comes_back_paused_and_a_lane_with_its_limits()
    {
        PutSchedule(_vnode);
        _vnode.Fix(new LaneTerms(3));
        var backup = _vnode.BackUp();
        var vnode = _vnode.Recovered();

        vnode.Fill(backup);

        var row = vnode.Machine.GetSchedule(Schedule)!.Row;
        Assert.Equal((ScheduleState.Paused, default), (row.State, row.NextWake));
        Assert.Equal(new LaneTerms(3), vnode.LaneOf()!.FixedTerms);
    }

    [Theory]
    [InlineData(false, ScheduleState.Active)]
    [InlineData(true, null)]
    public void A_schedule_that_was_written_or_deleted_after_the_loss_stays_so(bool isDeleted, ScheduleState? state)
    {
        PutSchedule(_vnode);
        var backup = _vnode.BackUp();
        var vnode = _vnode.Recovered();
        PutSchedule(vnode);
        if (isDeleted)
        {
            vnode.Apply(new DeleteSchedule { Time = vnode.Now, Key = Schedule });
        }

        var filledCount = vnode.Fill(backup);

        Assert.Equal((0, state), (filledCount, vnode.Machine.GetSchedule(Schedule)?.Row.State));
    }

    private static void PutSchedule(AVnode vnode)
    {
        var definition = new ScheduleDefinition
        {
            Timetable = new Timetable { Cron = "0 0 1 1 *" },
            Content = new JobContent { Route = AVnode.Route, Meta = "{}"u8.ToArray() },
        };
        Assert.True(vnode.Apply(new PutSchedule { Time = vnode.Now, Key = Schedule, Definition = definition }).IsOk);
    }
}
