using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Simulation.Checkers;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Workers;

/// <summary>The rule <c>lease-concurrency</c>: workers run no more jobs of a route than its limit allows.</summary>
public sealed class ConcurrencyChecker(ViolationLog violations, Action<Counter> count)
{
    /// <summary>With the 2 s for which a node trusts a confirmation, this stays within the 5 s of the manual.</summary>
    private const long LeaderlessUsMax = 2_500_000;

    private static readonly Counter Judged = Counter.Judged("lease-concurrency");
    private readonly Dictionary<GroupId, (long LedUs, long GapEndedUs)> _groups = [];
    private readonly Dictionary<(JobKey Key, CommandNumber Claim), (GroupId Group, long ClaimedUs)> _running = [];

    /// <summary>The limit of the first of <see cref="WorkPlan.Routes"/>; 0 for none.</summary>
    public int Limit { get; set; }

    public bool Covers(RouteKey route) => Limit > 0 && route == WorkPlan.Routes[0].Key;

    /// <summary>Notes the groups that a node leads while it has contact with the system group.</summary>
    public void NoteLeader(NodeCore core, MonoMs now)
    {
        if (Limit == 0 || !core.Gate.IsConfirmed(now))
        {
            return;
        }

        foreach (var group in core.Replicas.Select(static replica => replica.Group))
        {
            if (core.Engine.Find(group) is { } raft && raft.IsLeaderConfirmed(now)
                && core.Trigger.TermOf(group) == raft.Term)
            {
                _groups[group] = (violations.NowUs, GapEndedUsOf(group));
            }
        }
    }

    /// <summary>A worker may begin a job whose claim is still open.</summary>
    public void Begun(PulledJob job, long claimedUs)
    {
        if (!Covers(job.Lease.Route))
        {
            return;
        }

        _running[(job.Key, job.Lease.Claim)] = (job.Group, claimedUs);
        var counted = _running.Values.Count(lease => GapEndedUsOf(lease.Group) < lease.ClaimedUs);
        count(counted <= Limit && _running.Count > Limit ? Excuses.UncountedLeases : Judged);
        if (counted > Limit)
        {
            violations.Add("lease-concurrency", $"workers run {counted} jobs of a route whose limit is {Limit}");
        }
    }

    public void Ended(JobKey key, CommandNumber claim) => _running.Remove((key, claim));

    private long GapEndedUsOf(GroupId group)
    {
        var (ledUs, gapEndedUs) = _groups.GetValueOrDefault(group);
        return violations.NowUs - ledUs > LeaderlessUsMax ? violations.NowUs : gapEndedUs;
    }
}
