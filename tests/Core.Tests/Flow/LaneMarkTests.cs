using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Tests.Jobs;

namespace TimeMachine.Core.Tests.Flow;

/// <summary>A lane that does not move gives up the ids of removed jobs, and stays as it was.</summary>
public sealed class LaneMarkTests
{
    private const int JobCount = 30;
    private readonly AVnode _vnode = new();

    [Theory]
    [InlineData(1, false, 0)]
    [InlineData(1, true, 0)]
    [InlineData(1, false, 5)]
    [InlineData(3, true, 3)]
    public void A_renewal_changes_only_the_marks(int places, bool isFixed, int cancelledListedCount)
    {
        var ids = Enumerable.Range(0, JobCount).Select(static job => $"{{k}}{job:00}").ToList();
        ids.ForEach(id => _vnode.Enter(id, places: places));
        if (isFixed)
        {
            _vnode.Fix(new LaneTerms(places));
        }

        var before = _vnode.LaneOf()!;
        string[] removed = [before.Frontier.Job.Id, .. before.Listed[..cancelledListedCount].Select(one => one.Job.Id)];
        Remove(removed);
        ids.RemoveAll(removed.Contains);
        before = _vnode.LaneOf()!;
        var jobs = ids.ConvertAll(Summary);

        Assert.All(_vnode.ApplyAll([.. Plan()!]), static answer => Assert.True(answer.IsOk));

        var after = _vnode.LaneOf()!;
        Assert.Null(Plan());
        Assert.Equal(("\u0001", null), (after.Frontier.Job.Id, after.Lowest));
        Assert.Equal((before.Terms, before.FixedTerms), (after.Terms, after.FixedTerms));
        Assert.Equal(before.Holders, after.Holders);
        Assert.Equal(before.Listed, after.Listed);
        Assert.Equal(jobs, ids.ConvertAll(Summary));
        _vnode.Restart();
        Assert.Equal(ids, _vnode.RunDue());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_lane_with_a_gap_is_renewed_only_after_the_gap_and_keeps_it(bool isFixed)
    {
        const int GapMs = 3_600_000;
        var ids = Enumerable.Range(0, JobCount).Select(static job => $"{{k}}{job:00}").ToList();
        ids.ForEach(id => _vnode.Enter(id, gapMs: isFixed ? 0 : GapMs));
        if (isFixed)
        {
            _vnode.Fix(new LaneTerms(1, GapMs));
        }

        _vnode.Run(ids[0]);
        Remove([_vnode.LaneOf()!.Frontier.Job.Id]);
        var duringGap = Plan();
        _vnode.Now += GapMs;
        var before = _vnode.LaneOf()!;
        var jobs = ids.ConvertAll(Summary);

        Assert.All(_vnode.ApplyAll([.. Plan()!]), static answer => Assert.True(answer.IsOk));

        var after = _vnode.LaneOf()!;
        Assert.Null(duringGap);
        Assert.Null(Plan());
        Assert.Equal((before.Terms, before.FixedTerms, before.GapEnd), (after.Terms, after.FixedTerms, after.GapEnd));
        Assert.Equal(before.Holders, after.Holders);
        Assert.Equal(before.Listed, after.Listed);
        Assert.Equal(jobs, ids.ConvertAll(Summary));
        _vnode.Run(ids[1]);
        Assert.Equal(_vnode.Now + GapMs, _vnode.Get(ids[2])!.Due);
    }

    [Fact]
    public void A_frontier_whose_job_waits_stays_when_only_the_other_mark_is_removed()
    {
        var ids = Enumerable.Range(0, 14).Select(static job => $"{{k}}{job:00}").ToList();
        ids.ForEach(id => _vnode.Enter(id));
        var sent = _vnode.RunDue(countMax: 6);
        ids.AddRange(["{k}50", "{k}51", "{k}52", "{k}53"]);
        ids[^4..].ForEach(id => _vnode.Enter(id));
        var before = _vnode.LaneOf()!;
        Assert.Null(Plan());
        _vnode.Ask(JobCommandKind.Cancel, before.Listed[0].Job.Id);
        Assert.Null(Plan());

        Remove([before.Lowest!.Value.Job.Id]);
        _vnode.ApplyAll([.. Plan()!]);

        Assert.Null(_vnode.LaneOf()!.Lowest);
        Assert.Equal(ids.Except([.. sent, before.Listed[0].Job.Id, before.Lowest.Value.Job.Id]), _vnode.RunDue());
    }

    [Theory]
    [InlineData(59, 0)]
    [InlineData(64, 0)]
    [InlineData(64, 5)]
    public void A_lane_that_cannot_take_more_places_gets_the_ids_of_waiting_jobs(int places, int cancelledListedCount)
    {
        var ids = Enumerable.Range(0, places + JobCount).Select(static job => $"{{k}}{job:00}").ToList();
        ids.ForEach(id => _vnode.Enter(id, delayMs: 3_600_000, places: places));
        var before = _vnode.LaneOf()!;
        string[] removed = [before.Frontier.Job.Id, .. before.Listed[..cancelledListedCount].Select(one => one.Job.Id)];
        Remove(removed);
        ids.RemoveAll(removed.Contains);
        before = _vnode.LaneOf()!;
        var jobs = ids.ConvertAll(Summary);

        Assert.All(_vnode.ApplyAll([.. Plan()!]), static answer => Assert.True(answer.IsOk));

        var after = _vnode.LaneOf()!;
        Assert.Null(Plan());
        Assert.Equal((before.Listed[^1], before.Listed[^1]), (after.Frontier, after.Lowest ?? after.Frontier));
        Assert.Equal((before.Terms, before.FixedTerms), (after.Terms, after.FixedTerms));
        Assert.Equal(before.Holders.Select(one => one.Position), after.Holders.Select(one => one.Position));
        Assert.Equal(jobs, ids.ConvertAll(Summary));
        _vnode.Restart();
        _vnode.Now += 3_600_000;
        Assert.Equal(ids, _vnode.RunDue());
    }

    [Fact]
    public void No_job_that_has_begun_gives_up_its_place_for_a_renewal()
    {
        const int Places = LaneTerms.ConcurrencyMax;
        var ids = Enumerable.Range(0, Places + JobCount).Select(static job => $"{{k}}{job:00}").ToList();
        ids.ForEach(id => _vnode.Enter(id, places: Places));
        Remove([_vnode.LaneOf()!.Frontier.Job.Id]);

        ids[1..Places].ForEach(id => _vnode.Claim(id));
        Assert.NotNull(Plan());
        _vnode.Claim(ids[0]);

        Assert.Null(Plan());
    }

    private List<JobCommand>? Plan() => LaneMarks.PlanRenewal(_vnode.Machine, _vnode.LaneOf()!, _vnode.Now);

    private object Summary(string id) =>
        _vnode.Get(id) is { } job ? (job.Version, job.State, job.Due, job.IsParked) : id;

    private void Remove(string[] ids)
    {
        Array.ForEach(ids, id => _vnode.Ask(JobCommandKind.Cancel, id));
        _vnode.Now += 120_000;
        _vnode.AdvanceFinishedFloor(_vnode.Now, default);
    }
}
