using TimeMachine.Core.Jobs.Lanes;

namespace TimeMachine.Simulation.Lateness.Lanes;

/// <summary>Creates a steady stream of jobs for the healthy lanes. After a calm time, each bad lane gets a job. These
/// are due together, or within a second.</summary>
internal sealed class LanesProducer(TimedCluster cluster, LaneCase laneCase, LanesChecker checker)
    : RouteProducer(cluster, laneCase.Route)
{
    private const int EveryMs = 15;
    private const int DelayMs = 1_000;
    private const int CalmCount = 300;

    /// <summary>The trouble outlasts the timeouts of the first requests, and the start of their retries. No
    /// healthy lane gets two jobs during it, so a late job blocks no other one.</summary>
    private const int JobCount = CalmCount + 900;

    private static readonly LaneTerms OneSlot = new(1);
    private int _jobCount;

    protected override long CreateJobs()
    {
        if (_jobCount == JobCount)
        {
            checker.Finish();
            return long.MaxValue;
        }

        var due = Wall + DelayMs;
        if (_jobCount == CalmCount)
        {
            CreateBadJobs(due);
        }

        var lane = _jobCount % (LaneCase.LaneCount - laneCase.BadCount);
        checker.Expect(Create($"{{{lane}}}{_jobCount}", due, OneSlot), due, isCalm: _jobCount < CalmCount);
        _jobCount++;
        return NowUs + (1_000 * (_jobCount == JobCount ? 2 * DelayMs : EveryMs));
    }

    /// <summary>They are due after the last calm job has had its time to arrive.</summary>
    private void CreateBadJobs(UnixMs due)
    {
        var round = Cluster.World.Seed / (ulong)LaneCase.All.Count;
        var spreadMs = round % 3 == 1 ? 1_000 : 1;
        for (var lane = 0; lane < laneCase.BadCount; lane++)
        {
            Create($"{{{WebhookKinds.Bad}{lane}}}job", due + (DelayMs / 2) + Cluster.Draws.Below(spreadMs), OneSlot);
        }
    }
}
