using TimeMachine.Core.Catalog;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;
using TimeMachine.Simulation.Checkers;
using TimeMachine.Simulation.Checkers.Jobs;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Recipients;

namespace TimeMachine.Simulation.Hours;

/// <summary>Compares what the nodes send, hand out and report with the <see cref="HoursModel"/> of each route.
/// </summary>
/// <remarks>docs/develop/invariants.md lists the rules, whose names begin with <c>hours-</c>.</remarks>
internal sealed class HoursChecker(JobCheckOptions options, ViolationLog violations)
{
    /// <summary>A job may travel this long from its leader to a pull. See docs/develop/delivery.md.</summary>
    private const long TravelMs = 1_500;

    private const long ReportEveryUs = 1_000_000;

    /// <summary>A node's report may go by a reading of its clocks that differs by this much.</summary>
    private const long ReportErrorMs = 100;

    /// <summary>Clocks are inspected in a node's turns, and a send can begin between two of them.</summary>
    private const long NotedMsMax = 100;

    private static readonly Counter ClosedJudged = Counter.Judged("hours-closed");
    private static readonly Counter LateJudged = Counter.Judged("hours-late");
    private static readonly Counter ClosedReports = Counter.Reach("reports of lateness while a route is closed");
    private readonly Dictionary<NodeId, long> _reportedUs = [];
    private readonly Dictionary<NodeId, long> _behindUs = [];

    /// <summary>The due clock at the start of this turn. A peer's reading can move it after the timers.</summary>
    private long? _sampledMs;

    /// <summary>Null in a run without opening hours.</summary>
    public Action<Counter>? Count { get; set; }

    public HoursEdits Edits { get; } = new();

    public HoursAttempts Attempts => field ??= new HoursAttempts(this);

    private long NowUs => violations.NowUs;

    public void SendBegan(SendRecord send)
    {
        var info = send.Info;
        var hours = Edits.Of(info.TimeoutMs);
        Attempts.Began(info.Group, info.Claim);
        Require(hours.IsOpen(info.DueNowMs), "hours-closed", $"{info.Key} is sent at {info.DueNowMs} by the due clock");
        CheckOpen(hours, info.Node, agoMs: 0, $"{info.Key} is sent at {info.DueNowMs} by the due clock, and");
    }

    public void HandedOut(PulledJobs response)
    {
        foreach (var job in response.Jobs)
        {
            CheckOpen(Edits.Of(job.TimeoutMs), job.From, TravelMs, $"{job.Key} is handed out");
            if (!response.AwaitsReceipts)
            {
                Attempts.Began(job.Group, job.Lease.Claim);
            }
        }
    }

    /// <summary>A node's own due clock is behind the good clocks.</summary>
    public void NoteClockBehind(NodeId node) => _behindUs[node] = NowUs;

    /// <summary>A node has read its clocks, and its timers come next.</summary>
    public void Sampled(NodeCore core, MonoMs now) =>
        _sampledMs = Count is not null && IsReportDue(core) ? LatestDueMsOf(core, now) : null;

    /// <summary>A node has advanced its timers.</summary>
    public void Advanced(NodeCore core, MonoMs now)
    {
        if (Count is null)
        {
            return;
        }

        if (IsReportDue(core))
        {
            _reportedUs[core.Engine.Self] = NowUs;
            CheckReport(core, HoursPlan.Hooks, now);
            CheckReport(core, HoursPlan.Pull, now);
        }
    }

    /// <summary>Checks, long after the faults and the last opening, that no job is overdue.</summary>
    public void CheckEnd() =>
        Attempts.CheckEnd(((NowUs + (options.CommonClock?.RangeUs(0).LeastUs ?? 0)) / 1_000) - options.LivenessMs);

    public void Require(bool holds, string rule, string otherwise)
    {
        if (!holds)
        {
            violations.Add(rule, otherwise);
        }
    }

    private static long? LatestDueMsOf(NodeCore core, MonoMs now) => core.Engine.Groups
        .Where(raft => raft.Role == RaftRole.Leader && raft.Term == core.Trigger.TermOf(raft.Group))
        .Max(raft => core.TryDueNow(raft.Group, now, out var due) ? due.Value : (long?)null);

    private bool IsReportDue(NodeCore core) => NowUs - _reportedUs.GetValueOrDefault(core.Engine.Self) >= ReportEveryUs;

    /// <summary>Judges by true time, with the tolerance of the rule <c>early</c> on both sides.</summary>
    private void CheckOpen(HoursModel hours, NodeId leader, long agoMs, string what)
    {
        var (leastUs, mostUs) = options.CommonClock!.RangeUs(1_000 * agoMs);
        var fromMs = ((NowUs + leastUs - options.ClockErrorUs) / 1_000) - agoMs;
        var isOpen = hours.IsEverOpen(fromMs, (NowUs + mostUs + options.ClockErrorUs) / 1_000);
        var isBehind = NowUs - _behindUs.GetValueOrDefault(leader) <= 1_000 * (agoMs + NotedMsMax);
        Count!(!isOpen && isBehind ? Excuses.SlowClock : ClosedJudged);
        Require(isOpen || isBehind, "hours-closed", $"{what} at {(NowUs + mostUs) / 1_000} by node {leader}");
    }

    /// <summary>A route can be late only for as long as it has been open, at some time between the node's due clock
    /// and the true time.</summary>
    private void CheckReport(NodeCore core, Route planned, MonoMs now)
    {
        if (!core.Routes.TryGet(planned.Key, out var route) || LatestDueMsOf(core, now) is not { } timeMs)
        {
            return;
        }

        var hours = Edits.Of(route.TimeoutMs);
        var (leastUs, mostUs) = options.CommonClock!.RangeUs(0);
        long[] timesMs = [timeMs, _sampledMs ?? timeMs, (NowUs + leastUs) / 1_000, (NowUs + mostUs) / 1_000];
        var earliestMs = timesMs.Min() - ReportErrorMs;
        var latestMs = timesMs.Max() + ReportErrorMs;
        var mayBeOpen = hours.IsEverOpen(earliestMs, latestMs);
        if (!mayBeOpen)
        {
            Count!(ClosedReports);
        }

        if (core.Trigger.FindLate().ByRoute.TryGetValue(route.Key, out var lag))
        {
            var mayBeLate = mayBeOpen && hours.IsAlwaysOpen(latestMs - lag.OldestMs, earliestMs);
            Count!(LateJudged);
            Require(mayBeLate, "hours-late", $"node {core.Engine.Self} reports {lag} for {route} at {timeMs}");
        }
    }
}
