using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Flow;

/// <summary>Judges the claims of a lane's jobs: the limit, the order, the gap, and how soon they come.</summary>
internal sealed class LaneChecker(FlowChecker flow)
{
    /// <summary>The next job needs a few commits. A lost timer of the leader would cost a second or more.</summary>
    private const long PunctualUs = 800_000;

    /// <summary>A lane that does not change needs one refill, and one more for each page of tombstones.</summary>
    private const int RefillsMax = 20;

    /// <summary>A gap begins again if the time falls by more than this.</summary>
    private const int StepMsMin = 5_000;

    /// <summary>A retry keeps its place through a step back of up to this much.</summary>
    private const int OrderedStepMsMax = 120_000;

    private static readonly Counter OrderJudged = Counter.Judged("lane-order");
    private static readonly Counter LateJudged = Counter.Judged("lane-late");
    private static readonly Counter GapJudged = Counter.Judged("lane-gap");
    private static readonly Counter ListJudged = Counter.Judged("lane-list");
    private readonly Dictionary<string, LaneModel> _lanes = [];

    /// <summary>The last version of each job, also after it has left its lane.</summary>
    private readonly Dictionary<JobKey, LaneJob> _jobs = [];

    public int MostPlacesOf(string lane) => _lanes[lane].MostPlaces;

    public void Committed(FlowStep step)
    {
        if (FlowPlan.LaneOf(step.Key.Id) is not { } name || !(step.Answer.IsOk || step.EndsClaim))
        {
            return;
        }

        _lanes.TryAdd(name, new LaneModel(name, step.Group));
        var lane = _lanes[name];
        lane.RefillCount = 0;
        if (FlowPlan.IsDebounced(step.Key.Id))
        {
            ApplyDebounced(lane, step);
        }
        else
        {
            Apply(lane, step);
        }

        NoteTime(lane, step.TimeMs, step.LatestMs);
    }

    public void Advanced(string name, UnixMs time)
    {
        var lane = _lanes[name];
        NoteTime(lane, time.Value, time.Value);
        flow.Require(++lane.RefillCount <= RefillsMax, "lane-stuck", $"{name} is refilled again and again");
    }

    public void Rewound(RewindLanes rewind)
    {
        foreach (var key in rewind.Lanes.Where(FlowPlan.Has))
        {
            NoteTime(_lanes[key.Id], rewind.Time.Value, rewind.Time.Value);
        }
    }

    /// <summary>Compares a list with the lanes that have not changed since it was requested.</summary>
    public void CheckList(GroupId group, long askedUs, IReadOnlyList<LaneView> views)
    {
        var counts = views.Take(ListLanes.LimitMax).Select(static view => view.ParkedCount).ToList();
        flow.Require(counts.SequenceEqual(counts.OrderDescending()), "lane-list", "a shorter lane comes first");
        foreach (var lane in _lanes.Values.Where(lane => lane.Group == group && lane.ChangedUs < askedUs))
        {
            var view = views.FirstOrDefault(view => view.Key.Id == lane.Name);
            var shownCount = view?.ParkedCount + view?.HolderCount;
            var isRight = view is null
                ? lane.Jobs.Count <= lane.MostPlaces
                : shownCount == lane.Jobs.Count || (lane.HasDebounced && shownCount > lane.Jobs.Count);
            flow.Require(isRight, "lane-list", $"{lane.Name} has {lane.Jobs.Count} jobs, the list shows {shownCount}");
            flow.Count(ListJudged);
        }
    }

    public void CheckEnd(long overdueMs)
    {
        foreach (var lane in _lanes.Values.Where(lane => lane.LatestMs < overdueMs))
        {
            var stuck = lane.Jobs.Values.FirstOrDefault(job => job.TriggerMs < overdueMs);
            flow.Require(stuck is null, "lane-stuck", $"{stuck} still waits in a lane of {lane.Jobs.Count} jobs");
        }
    }

    /// <summary>Returns the latest time that a lane has set for a job; 0 for none.</summary>
    public long LatestMsOf(string? lane) => lane is null ? 0 : _lanes[lane].LatestMs;

    private static void NoteTime(LaneModel lane, long timeMs, long latestMs)
    {
        if (lane.GapEndMs - lane.Terms.GapMs - timeMs > StepMsMin)
        {
            lane.GapEndMs = timeMs + lane.Terms.GapMs;
        }

        foreach (var job in lane.Jobs.Values.Where(static job => job is { HasBegun: true, IsClaimed: false }))
        {
            job.IsLeftAhead |= job.TriggerMs - timeMs > OrderedStepMsMax;
        }

        // An empty lane forgets its gap then, even if the clocks step back afterwards.
        lane.GapEndMs = timeMs >= lane.GapEndMs ? 0 : lane.GapEndMs;
        lane.LatestMs = Math.Max(lane.LatestMs, latestMs + lane.Terms.GapMs);
    }

    private void Apply(LaneModel lane, FlowStep step)
    {
        var job = lane.Jobs.GetValueOrDefault(step.Key);
        if (step.WritesVersion)
        {
            var terms = step.Command is WriteJob write ? write.Content.Lane : lane.Terms;
            Leave(lane, job, step);
            Enter(lane, new LaneJob(step.Key, step.Number, step.Answer.TriggerTime.Value, terms));
        }
        else if (step.Command is RedriveJob)
        {
            Enter(lane, _jobs[step.Key]);
        }
        else if (job is null)
        {
            flow.Require(!step.OpensClaim, "lane-limit", $"{step.Key} is claimed after it has left its lane");
        }
        else
        {
            if (step.OpensClaim && job is { IsClaimed: false, HasBegun: false })
            {
                CheckStart(lane, job, step);
            }

            if (step.CountsAttempt && lane.Terms.GapMs > 0)
            {
                lane.GapEndMs = step.TimeMs + lane.Terms.GapMs;
            }

            if (step.OpensClaim)
            {
                CheckGap(lane, job, step);
            }

            job.IsClaimed = step.OpensClaim || (job.IsClaimed && !step.EndsClaim);
            job.HasBegun |= step.CountsAttempt;
            job.IsLeftAhead &= !step.CountsAttempt;
            Leave(lane, step.Finishes ? job : null, step);
        }
    }

    private void ApplyDebounced(LaneModel lane, FlowStep step)
    {
        lane.HasDebounced = true;
        if (step.Command is WriteJob write)
        {
            lane.SetTerms(write.Content.Lane, step.Number);
        }
        else if (step.OpensClaim && !step.WasClaimed)
        {
            CheckLimit(lane, step.Key);
            lane.DebouncedClaims.Add(step.Key);
        }
        else if (step.EndsClaim)
        {
            lane.DebouncedClaims.Remove(step.Key);
        }
    }

    private void Enter(LaneModel lane, LaneJob job)
    {
        lane.SetTerms(job.Terms, job.Version);
        job.HasBegun = false;
        job.IsLeftAhead = false;
        job.EnteredUs = flow.NowUs;
        lane.Jobs.Add(job.Key, job);
        lane.ChangedUs = flow.NowUs;
        _jobs[job.Key] = job;
    }

    private void Leave(LaneModel lane, LaneJob? job, FlowStep step)
    {
        if (job is null)
        {
            return;
        }

        lane.Jobs.Remove(job.Key);
        lane.ChangedUs = flow.NowUs;
        lane.FreedMs = step.TimeMs;
        if (job is { HasBegun: true, IsLeftAhead: false } && lane.Terms.GapMs > 0)
        {
            lane.GapEndMs = step.TimeMs + lane.Terms.GapMs;
        }
    }

    private void CheckStart(LaneModel lane, LaneJob job, FlowStep step)
    {
        CheckLimit(lane, job.Key);
        if (lane.Terms.Concurrency == 1)
        {
            var earlier = lane.Jobs.Values.FirstOrDefault(other => other.Precedes(job));
            flow.Require(earlier is null, "lane-order", $"{job} begins before {earlier}");
            flow.Count(OrderJudged);
        }

        if (lane.Name == FlowPlan.CalmLane && lane.FreedMs > 0 && job.EnteredUs < lane.ChangedUs)
        {
            CheckTurn(lane, job, (ClaimJob)step.Command);
        }
    }

    private void CheckGap(LaneModel lane, LaneJob job, FlowStep step)
    {
        if (lane.Terms.GapMs > 0)
        {
            var earlyMs = lane.GapEndMs - step.TimeMs;
            flow.Require(earlyMs <= flow.Options.ClaimLeadMsMax, "lane-gap", $"{job} begins {earlyMs} ms early");
            flow.Count(GapJudged);
        }
    }

    private void CheckLimit(LaneModel lane, JobKey key)
    {
        var limit = lane.Terms.Concurrency;
        var claimCount = lane.Jobs.Values.Count(static job => job.IsClaimed) + lane.DebouncedClaims.Count;
        var retryCount = lane.Jobs.Values
            .Count(static job => job is { HasBegun: true, IsClaimed: false, IsLeftAhead: false });
        flow.Require(claimCount < limit, "lane-limit", $"{key} begins beside {claimCount} claims, limit {limit}");
        flow.Require(
            claimCount >= limit || claimCount + retryCount < limit,
            "lane-place",
            $"{key} takes the place of a job that waits for its retry");
    }

    /// <summary>A job that gets its place begins at once, but behind the jobs of other lanes that are due.</summary>
    private void CheckTurn(LaneModel lane, LaneJob job, ClaimJob claim)
    {
        var aheadMs = lane.FreedMs - claim.Due.Value;
        var isBehind = 1_000 * aheadMs <= flow.Options.ClockErrorUs;
        flow.Require(isBehind, "lane-turn", $"{job} is due {aheadMs} ms before it gets its place");
        var lateUs = flow.NowUs - lane.ChangedUs;
        flow.Count(LateJudged);
        flow.Require(lateUs <= PunctualUs, "lane-late", $"{job} waits {lateUs / 1_000} ms");
    }
}
