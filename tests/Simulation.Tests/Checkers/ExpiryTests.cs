using TimeMachine.Simulation.Checkers.Jobs;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Tests.Checkers;

public sealed class ExpiryTests
{
    [Theory]
    [InlineData(-1_000, false)]
    [InlineData(25_000, true)]
    public void An_expiry_that_waited_for_the_log_is_judged_by_the_clocks_at_its_proposal(long proposedMs, bool isFound)
    {
        const long StallMs = 30_000;
        var world = new World(1);
        var stage = new JobStage(new JobCheckOptions { CommonClock = world.CommonClock });
        var (jobs, term) = (stage.Observer.Jobs, new Term(stage.Term));
        var created = new AnswerFact { IsNew = true, Status = JobStatus.Scheduled };
        var version = stage.Client(JobActionKind.Create, created, fact => fact with { ExpireAfterMs = 1_000 });
        stage.NowMs += 5_000;
        jobs.Proposals.Note(RaftStage.Group, term, version.Index + 1, (stage.NowMs + proposedMs) * 1_000);
        world.CommonClock.Step(-60_000_000);
        world.RunUntil(StallMs * 1_000);
        stage.NowMs += StallMs;

        var expiry = new SystemFact(RaftStage.Group, stage.Next(), "sim/jobs/a", version, JobActionKind.Expire, true);
        jobs.SystemCommitted(expiry with { Term = term });

        Assert.Equal(isFound, stage.Observer.Violations.Has("expired-early"));
    }
}
