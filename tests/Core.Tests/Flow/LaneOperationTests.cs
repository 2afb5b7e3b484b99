using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Tests.Jobs;

namespace TimeMachine.Core.Tests.Flow;

/// <summary>Lanes under bulk operations and restores. A worker takes each job that gets a place between two steps.
/// Where a test runs at level 4 too, it shows that released commands have kept their effect.</summary>
public sealed class LaneOperationTests
{
    private const long HourMs = 3_600_000;

    /// <summary>The ids descend, so that their order is not that of the lane.</summary>
    private static readonly List<string> Ids = [.. Enumerable.Range(0, 40).Select(static i => $"{{k}}{99 - i}")];

    /// <summary>A step has at most 16 jobs.</summary>
    private readonly AVnode _vnode = new(new JobOptions { SearchRowsMax = 32 });

    private OperationRow Operation => _vnode.Machine.AllOperations.Last();

    [Theory]
    [InlineData(BulkAction.Redrive, 5, true)]
    [InlineData(BulkAction.Replay, 5, true)]
    [InlineData(BulkAction.Redrive, 4, false)]
    [InlineData(BulkAction.Replay, 4, false)]
    public void Revived_jobs_begin_in_their_old_order(BulkAction action, ushort level, bool isOrdered)
    {
        _vnode.Level = new FeatureLevel(level);
        Ids.ForEach(id => _vnode.Enter(id));
        _vnode.RunDue(action == BulkAction.Redrive ? OutcomeKind.Dead : OutcomeKind.Complete);

        var begun = RunBeside(action, LaneSteps.Shop);

        Assert.Equal(Ids.Order(), begun.Order());
        Assert.Equal(isOrdered, begun.SequenceEqual(Ids));
    }

    [Fact]
    public void A_replay_keeps_an_order_that_came_from_trigger_times()
    {
        foreach (var (i, id) in Ids.Index().Reverse())
        {
            _vnode.Enter(id, delayMs: i - 1_000);
        }

        _vnode.RunDue();

        Assert.Equal(Ids, RunBeside(BulkAction.Replay, LaneSteps.Shop));
    }

    [Theory]
    [InlineData(BulkAction.Cancel, 5, false)]
    [InlineData(BulkAction.Delete, 5, false)]
    [InlineData(BulkAction.Cancel, 4, true)]
    public void A_removal_sends_none_of_its_jobs(BulkAction action, ushort level, bool sendsSome)
    {
        _vnode.Level = new FeatureLevel(level);
        EnterInTurn();

        var begun = RunBeside(action, LaneSteps.Shop);

        Assert.Equal(sendsSome, begun.Count > 0);
        Assert.Equal(Ids.Count - begun.Count, Operation.ChangedCount);
    }

    [Fact]
    public void A_job_that_a_cancel_does_not_cover_runs_after_the_covered_ones_are_gone()
    {
        EnterInTurn();
        _vnode.Enter("{k}other");

        Assert.Equal(["{k}other"], RunBeside(BulkAction.Cancel, LaneSteps.Shop with { Due = Before(_vnode.Now) }));
    }

    [Fact]
    public void A_due_job_does_not_wait_for_a_cancel_of_later_ones()
    {
        Ids.ForEach(id => _vnode.Enter(id, HourMs));
        _vnode.Apply(_vnode.StartOf(BulkAction.Cancel, LaneSteps.Shop));
        _vnode.StepOperation();

        _vnode.Enter("{k}new");

        Assert.Equal(["{k}new"], _vnode.RunDue());
        Assert.False(Operation.IsFinished);
    }

    [Theory]
    [InlineData(HourMs)]
    [InlineData(-HourMs)]
    public void A_move_keeps_the_order_of_jobs_with_one_trigger_time(long byMs)
    {
        Ids.ForEach(id => _vnode.Enter(id));
        var queued = LaneSteps.Shop with { States = StateSet.Of(JobState.Scheduled) };
        _vnode.Apply(_vnode.StartOf(BulkAction.Move, queued, byMs));
        _vnode.Now += 1;

        // The first job had its place before the start, so nothing runs until it has been moved.
        var begun = new List<string>();
        while (_vnode.StepOperation())
        {
            begun.AddRange(_vnode.Get(Ids[0])!.Version > Operation.Start ? _vnode.RunDue(countMax: 1) : []);
        }

        _vnode.Now += HourMs;
        Assert.Equal(Ids, [.. begun, .. _vnode.RunDue()]);
    }

    [Fact]
    public void A_later_job_does_not_begin_while_a_move_postpones_the_earlier_ones()
    {
        EnterInTurn();

        var begun = RunBeside(BulkAction.Move, LaneSteps.Shop with { States = StateSet.Unfinished }, HourMs);
        _vnode.Now += HourMs;

        Assert.Empty(begun);
        Assert.Equal(Ids, _vnode.RunDue());
    }

    [Fact]
    public void A_moved_job_that_waits_for_its_retry_stays_first()
    {
        _vnode.Enter(Ids[0]);
        _vnode.Enter(Ids[1]);
        _vnode.Run(Ids[0], OutcomeKind.Retry);
        var retryAt = _vnode.Get(Ids[0])!.Due;

        RunBeside(BulkAction.Move, LaneSteps.Shop with { States = StateSet.Unfinished }, HourMs);

        Assert.Equal([Ids[0]], _vnode.Due());
        Assert.Equal(retryAt + HourMs, _vnode.Get(Ids[0])!.Due);
    }

    [Theory]
    [InlineData(BulkAction.Cancel)]
    [InlineData(BulkAction.Redrive)]
    public void A_stopped_operation_releases_its_lanes(BulkAction action)
    {
        EnterInTurn();
        _vnode.RunDue(OutcomeKind.Dead, countMax: action == BulkAction.Redrive ? Ids.Count : 0);
        var start = _vnode.StartOf(action, LaneSteps.Shop);
        _vnode.Apply(start);
        _vnode.StepOperation();
        var whileRunning = _vnode.RunDue();

        _vnode.Apply(start with { IsStop = true });
        _vnode.Restart();
        var begun = RunToEnd();

        Assert.Empty(whileRunning);
        Assert.NotEmpty(begun);
        Assert.Equal(Ids.Intersect(begun), begun);
        Assert.Equal(0, _vnode.Machine.LiveCount);
    }

    [Fact]
    public void A_cancel_that_level_4_has_begun_sends_no_job_after_the_upgrade()
    {
        _vnode.Level = new FeatureLevel(4);
        EnterInTurn();
        _vnode.Apply(_vnode.StartOf(BulkAction.Cancel, LaneSteps.Shop));
        _vnode.StepOperation();
        _vnode.Restart();

        _vnode.Level = FeatureLevel.Newest;
        _vnode.Rewind();

        Assert.Empty(RunToEnd());
        Assert.Equal((Ids.Count, true), (Operation.ChangedCount, Operation.IsFinished));
    }

    [Fact]
    public void A_run_notes_that_it_has_skipped_a_lane()
    {
        _vnode.Enter(Ids[0], HourMs);

        RunBeside(BulkAction.Run, LaneSteps.Shop);

        Assert.Equal((1, true), (Operation.SkippedCount, Operation.HasSkippedLane));
    }

    [Theory]
    [InlineData(5, true)]
    [InlineData(4, false)]
    public void A_restore_over_cancelled_jobs_keeps_their_order(ushort level, bool isOrdered)
    {
        _vnode.Level = new FeatureLevel(level);
        Ids.ForEach(id => _vnode.Enter(id));
        var rows = Ids.Order().Select(AVnode.Key)
            .Select(key => (key, _vnode.Machine.VNode.Jobs.Find(key)! with { IsParked = false })).ToList();
        Ids.ForEach(id => _vnode.Ask(JobCommandKind.Cancel, id));

        foreach (var jobs in rows.Chunk(16))
        {
            var block = new RestoreBlock { NumbersFrom = default, ReplacesCancelled = true, Jobs = jobs };
            _vnode.Apply(new RestoreJobs { Time = _vnode.Now, Key = jobs[0].key, Block = block.Encode() });
        }

        Assert.Equal(isOrdered, _vnode.RunDue().SequenceEqual(Ids));
    }

    private static TimeWindow Before(UnixMs time) => TimeWindow.Always with { To = time };

    private void EnterInTurn()
    {
        foreach (var id in Ids)
        {
            _vnode.Enter(id);
            _vnode.Now += 1;
        }
    }

    private List<string> RunBeside(BulkAction action, JobFilter filter, long byMs = 0)
    {
        Assert.True(_vnode.Apply(_vnode.StartOf(action, filter, byMs)).IsOk);
        return RunToEnd();
    }

    private List<string> RunToEnd()
    {
        var begun = new List<string>();
        while (_vnode.StepOperation())
        {
            _vnode.Now += 1;
            begun.AddRange(_vnode.RunDue(countMax: 1));
        }

        return [.. begun, .. _vnode.RunDue()];
    }
}
