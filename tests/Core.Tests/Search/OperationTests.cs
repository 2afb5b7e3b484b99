using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Tests.Jobs;

namespace TimeMachine.Core.Tests.Search;

public sealed class OperationTests
{
    private static readonly JobFilter Shop = new() { Database = "shop" };
    private readonly AVnode _vnode = new();

    private OperationRow Operation => _vnode.Machine.AllOperations.Last();

    [Theory]
    [InlineData(BulkAction.Cancel)]
    [InlineData(BulkAction.Run)]
    [InlineData(BulkAction.Redrive)]
    [InlineData(BulkAction.Move)]
    [InlineData(BulkAction.Delete)]
    public void An_operation_covers_once_each_job_that_matched_at_its_start_whatever_changes(BulkAction action)
    {
        var jobs = new MixedJobs((ulong)action);
        for (var round = 1; round <= 5; round++)
        {
            jobs.Change(900);
            var filter = round == 1 ? Shop : jobs.DrawFilter();
            var expected = jobs.Matching(filter).Select(static job => job.Key).Order();
            jobs.Vnode.Apply(Start(action, filter, id: round));

            var covered = RunAmidChanges(jobs);

            Assert.Equal(expected, covered.Order());
        }

        Assert.All(jobs.Vnode.Machine.AllOperations, static operation => Assert.True(operation.IsFinished));
        Assert.Contains(jobs.Vnode.Machine.AllOperations, static operation => operation.ChangedCount > 0);
    }

    [Theory]
    [InlineData(BulkAction.Redrive)]
    [InlineData(BulkAction.Delete)]
    public void An_operation_by_reason_leaves_other_reasons_alone_even_if_they_arise_meanwhile(BulkAction action)
    {
        void Fail(string id, ushort status) =>
            _vnode.Apply(_vnode.OutcomeOf(id, _vnode.Claim(id), OutcomeKind.Dead) with { HttpStatus = status });
        string[] ids = ["same", "changed", "other"];
        Array.ForEach(ids, id => _vnode.Create(id));
        Array.ForEach(ids, id => Fail(id, id == "other" ? (ushort)404 : (ushort)500));
        _vnode.Apply(Start(action, Shop with { Reason = "status 500" }));

        _vnode.Ask(JobCommandKind.Redrive, "changed");
        Fail("changed", 404);
        _vnode.Restart();
        RunToEnd();

        Assert.Equal(["changed", "other"], ids.Where(id => _vnode.Get(id)?.State == JobState.Dead));
        Assert.Equal((1, 1), (Operation.ChangedCount, Operation.SkippedCount));
    }

    [Fact]
    public void A_move_adds_its_span_once_and_leaves_a_job_alone_that_a_client_has_replaced()
    {
        _vnode.Create("a", 1_000);
        _vnode.Create("b", 2_000);
        _vnode.Apply(Start(BulkAction.Move, Shop));
        _vnode.Apply(_vnode.UpsertOf("b", 7_000));

        RunToEnd();

        Assert.Equal((_vnode.Now + 61_000, _vnode.Now + 7_000), (_vnode.Get("a")!.Due, _vnode.Get("b")!.Due));
        Assert.Equal((1, 1), (Operation.ChangedCount, Operation.SkippedCount));
    }

    [Theory]
    [InlineData(BulkAction.Cancel, JobCommandKind.Move, 2, false)]
    [InlineData(BulkAction.Cancel, JobCommandKind.RunNow, 2, false)]
    [InlineData(BulkAction.Delete, JobCommandKind.Move, 2, false)]
    [InlineData(BulkAction.Delete, JobCommandKind.RunNow, 2, false)]
    [InlineData(BulkAction.Cancel, JobCommandKind.Move, 1, true)]
    public void A_cancel_or_delete_follows_a_job_that_a_client_moves_or_runs_meanwhile(
        BulkAction action, JobCommandKind change, ushort level, bool isLeft)
    {
        _vnode.Level = new FeatureLevel(level);
        _vnode.Create("a", 5_000);
        _vnode.Apply(Start(action, Shop));

        Assert.True(_vnode.Apply(_vnode.AskOf(change, "a", 9_000)).IsOk);
        _vnode.Restart();
        Assert.True(_vnode.Apply(_vnode.AskOf(change, "a", 7_000)).IsOk);
        RunToEnd();

        Assert.Equal(isLeft ? (1, 0, 1) : (0, 1, 0),
            (_vnode.Machine.LiveCount, Operation.ChangedCount, Operation.SkippedCount));
    }

    [Fact]
    public void A_cancel_follows_the_jobs_that_a_bulk_move_changes_meanwhile()
    {
        Array.ForEach(["a", "b", "c"], id => _vnode.Create(id, 5_000));
        _vnode.Apply(Start(BulkAction.Cancel, Shop));
        _vnode.Apply(Start(BulkAction.Move, Shop, id: 2));
        RunToEnd();

        RunToEnd(_vnode.Machine.AllOperations.First().Start);

        Assert.Equal((3, 0), (Operation.ChangedCount, _vnode.Machine.LiveCount));
    }

    [Fact]
    public void A_cancel_spares_a_job_that_was_replaced_or_moved_out_of_its_window_after_the_start()
    {
        Array.ForEach(["replaced", "away", "within"], id => _vnode.Create(id, 5_000));
        _vnode.Apply(Start(BulkAction.Cancel, Shop with { Due = new TimeWindow(_vnode.Now, _vnode.Now + 10_000) }));
        _vnode.Apply(_vnode.AskOf(JobCommandKind.Move, "replaced", 6_000));
        _vnode.Apply(_vnode.UpsertOf("replaced", 7_000));
        _vnode.Apply(_vnode.AskOf(JobCommandKind.Move, "replaced", 8_000));
        _vnode.Apply(_vnode.AskOf(JobCommandKind.Move, "away", 10_000));
        _vnode.Apply(_vnode.AskOf(JobCommandKind.Move, "within", 9_999));

        RunToEnd();

        Assert.Equal(["replaced", "away"], _vnode.Due());
    }

    [Theory]
    [InlineData(BulkAction.Move, BulkAction.Cancel, "", true)]
    [InlineData(BulkAction.Delete, BulkAction.Run, "invoices", true)]
    [InlineData(BulkAction.Redrive, BulkAction.Cancel, "", false)]
    [InlineData(BulkAction.Run, BulkAction.Redrive, "", true)]
    [InlineData(BulkAction.Move, BulkAction.Cancel, "other", false)]
    [InlineData(BulkAction.Cancel, BulkAction.Delete, "", false)]
    public void A_start_is_refused_if_it_conflicts_with_one_that_the_front_has_not_seen(
        BulkAction first, BulkAction second, string collection, bool isRefused)
    {
        var firstStart = Start(first, Shop with { Collection = "invoices" }) with { SeenStart = new(0) };
        var secondStart = Start(second, Shop with { Collection = collection, IdPrefix = "a" }, id: 2);
        _vnode.Apply(firstStart);
        RunToEnd();
        var seen = Operation.Start;

        var unaware = _vnode.Apply(secondStart with { SeenStart = new(0) });
        var aware = _vnode.Apply(secondStart with { SeenStart = seen });

        Assert.Equal(isRefused ? ErrorCode.TooManyOperations : ErrorCode.None, unaware.Code);
        Assert.Equal((true, isRefused), (aware.IsOk, aware.IsNew));
        Assert.True(_vnode.Apply(firstStart).IsOk);
    }

    [Fact]
    public void A_move_skips_a_job_that_it_would_put_more_than_100_years_ahead()
    {
        _vnode.Create("a", 3_155_760_000_000);
        _vnode.Apply(Start(BulkAction.Move, Shop));

        RunToEnd();

        Assert.Equal((0, 1), (Operation.ChangedCount, Operation.SkippedCount));
    }

    [Fact]
    public void An_operation_that_the_vnode_has_forgotten_does_not_start_again()
    {
        _vnode.Apply(Start(BulkAction.Move, Shop));
        RunToEnd();
        foreach (var later in Enumerable.Range(2, 64).Select(id => Start(BulkAction.Cancel, Shop, id)))
        {
            _vnode.Apply(later with { Spec = later.Spec with { CreatedAt = _vnode.Now }, IsStop = true });
        }

        Assert.Equal(ErrorCode.TooManyOperations, _vnode.Apply(Start(BulkAction.Move, Shop)).Code);
    }

    [Fact]
    public void Operations_from_before_a_step_back_make_room_for_new_ones()
    {
        var ahead = _vnode.Now + 3_600_000;
        foreach (var old in Enumerable.Range(2, 64).Select(id => Start(BulkAction.Cancel, Shop, id)))
        {
            _vnode.Apply(old with { Time = ahead, Spec = old.Spec with { CreatedAt = ahead }, IsStop = true });
        }

        var start = Start(BulkAction.Move, Shop);

        Assert.True(_vnode.Apply(start with { Spec = start.Spec with { CreatedAt = _vnode.Now } }).IsNew);
    }

    [Theory]
    [InlineData(JobState.Retrying)]
    [InlineData(JobState.Delivered)]
    public void A_delete_of_dead_jobs_spares_one_that_a_client_has_redriven_since(JobState state)
    {
        _vnode.Create("a");
        _vnode.Resolve("a", _vnode.Claim("a"), OutcomeKind.Dead);
        _vnode.Apply(Start(BulkAction.Delete, Shop with { States = StateSet.Of(JobState.Dead) }));
        _vnode.Ask(JobCommandKind.Redrive, "a");
        _vnode.Resolve("a", _vnode.Claim("a"), state == JobState.Retrying ? OutcomeKind.Retry : OutcomeKind.Complete);

        RunToEnd();

        Assert.Equal(state, _vnode.StateOf("a"));
    }

    [Fact]
    public void A_delete_removes_a_waiting_job_and_stops_a_claimed_one()
    {
        _vnode.Create("waiting", 5_000);
        _vnode.Create("claimed");
        _vnode.Claim("claimed");
        _vnode.Apply(Start(BulkAction.Delete, Shop));

        RunToEnd();

        Assert.Null(_vnode.Get("waiting"));
        Assert.True(_vnode.Get("claimed")!.IsStopped);
    }

    [Fact]
    public void A_job_is_covered_if_it_keeps_its_due_time_in_a_state_that_no_job_had_when_the_search_began()
    {
        var vnode = new AVnode(new JobOptions { SearchRowsMax = 16 });
        Enumerable.Range(0, 40).ToList().ForEach(number => vnode.Create($"early-{number}", -1_000));
        vnode.Create("last");
        vnode.Apply(Start(BulkAction.Cancel, Shop));
        var planner = vnode.Machine.PlannerOf(vnode.Machine.AllOperations.Single());
        vnode.Apply(Plan(vnode, planner, hasRoute: true));

        vnode.Apply(vnode.ClaimOf("last", supersedes: vnode.Claim("last")) with { Attempt = 2 });
        Assert.Equal(JobState.Retrying, vnode.Resolve("last", vnode.Last, OutcomeKind.Release).State);
        while (vnode.Machine.AllOperations.Single().NeedsSteps)
        {
            vnode.Apply(Plan(vnode, planner, hasRoute: true));
        }

        Assert.Equal(JobState.Cancelled, vnode.StateOf("last"));
    }

    [Fact]
    public void A_job_without_a_route_is_not_redriven()
    {
        _vnode.Create("a");
        _vnode.OnVersion(JobCommandKind.RouteGone, "a");
        _vnode.Apply(Start(BulkAction.Redrive, Shop));

        RunToEnd(hasRoute: false);

        Assert.Equal((JobState.Dead, 1), (_vnode.StateOf("a"), Operation.SkippedCount));
    }

    [Fact]
    public void An_operation_ends_at_its_quota()
    {
        Array.ForEach(["a", "b", "c"], id => _vnode.Create(id));
        _vnode.Apply(Start(BulkAction.Cancel, Shop) with { Quota = 2 });

        RunToEnd();

        Assert.Equal((2, 1), (Operation.ChangedCount, _vnode.Machine.LiveCount));
    }

    [Fact]
    public void A_step_that_was_planned_before_a_stop_changes_nothing()
    {
        _vnode.Create("a");
        _vnode.Create("b");
        _vnode.Apply(Start(BulkAction.Cancel, Shop with { States = StateSet.Of(JobState.Scheduled) }));
        var step = Plan(_vnode, _vnode.Machine.PlannerOf(Operation), hasRoute: true);
        _vnode.Claim("b");

        _vnode.Apply(Start(BulkAction.Cancel, Shop) with { IsStop = true });
        _vnode.Apply(step);

        Assert.Equal((0, true, false), (Operation.ChangedCount, Operation.IsStopped, Operation.NeedsSteps));
        Assert.Equal(JobState.Scheduled, _vnode.StateOf("a"));
    }

    [Fact]
    public void A_start_that_is_repeated_or_arrives_after_its_stop_has_no_effect()
    {
        _vnode.Create("a");
        _vnode.Apply(Start(BulkAction.Cancel, Shop) with { IsStop = true });

        var answer = _vnode.Apply(Start(BulkAction.Cancel, Shop));

        Assert.False(answer.IsNew);
        Assert.False(Assert.Single(_vnode.Machine.AllOperations).NeedsSteps);
    }

    [Fact]
    public void One_database_cannot_use_all_places_for_running_or_finished_operations()
    {
        var other = Shop with { Database = "other" };
        _vnode.Apply(Start(BulkAction.Cancel, other) with { IsStop = true });

        var codes = Enumerable.Range(1, 17).Select(id => _vnode.Apply(Start(BulkAction.Run, Shop, id)).Code).ToList();
        Enumerable.Range(100, 99).ToList()
            .ForEach(id => _vnode.Apply(Start(BulkAction.Cancel, Shop, id) with { IsStop = true }));

        Assert.Equal([ErrorCode.None, ErrorCode.TooManyOperations], codes[^2..]);
        Assert.Equal(1 + 64, _vnode.Machine.AllOperations.Count());
        Assert.Equal(16, _vnode.Machine.AllOperations.Count(static operation => operation.NeedsSteps));
        Assert.True(_vnode.Apply(Start(BulkAction.Cancel, other, id: 2)).IsNew);
    }

    private static PutOperation Start(BulkAction action, JobFilter filter, int id = 1) => new()
    {
        Time = new UnixMs(1_800_000_000_000),
        Spec = new OperationSpec { Id = (UInt128)id, Action = action, Filter = filter, ByMs = 60_000 },
    };

    /// <summary>Jobs change between all reads and steps. Steps are lost or repeated, and the vnode restarts.</summary>
    private static List<JobKey> RunAmidChanges(MixedJobs jobs)
    {
        var (vnode, covered) = (jobs.Vnode, new List<JobKey>());
        OperationPlanner? planner = null;
        while (vnode.Machine.AllOperations.Last() is { NeedsSteps: true } operation)
        {
            planner ??= vnode.Machine.PlannerOf(operation);
            var step = planner.Plan(operation, static _ => true);
            jobs.Change(40);
            if (jobs.Draw(12) == 0)
            {
                vnode.Restart();
                planner = null;
            }
            else if (step is not null)
            {
                vnode.ApplyAll(step with { Time = vnode.Now }, step with { Time = vnode.Now });
                covered.AddRange(vnode.Output.Covered.Select(static job => job.Key));
            }
        }

        return covered;
    }

    private static AdvanceOperation Plan(AVnode vnode, OperationPlanner planner, bool hasRoute) =>
        planner.Plan(vnode.Machine.AllOperations.Last(), _ => hasRoute) is { } step
            ? step with { Time = vnode.Now }
            : Plan(vnode, planner, hasRoute);

    private void RunToEnd(CommandNumber start)
    {
        while (_vnode.Machine.AllOperations.Single(row => row.Start == start) is { NeedsSteps: true } operation)
        {
            _vnode.Apply(_vnode.Machine.PlannerOf(operation).Plan(operation, static _ => true)! with
            {
                Time = _vnode.Now,
            });
        }
    }

    private void RunToEnd(bool hasRoute = true)
    {
        var planner = _vnode.Machine.PlannerOf(Operation);
        while (Operation.NeedsSteps)
        {
            _vnode.Apply(Plan(_vnode, planner, hasRoute));
        }
    }
}
