namespace TimeMachine.Core.Tests.Node;

/// <summary>Jobs that fail at their workers do not delay the healthy jobs of their route.</summary>
public sealed class FailingPullTests
{
    private const int BadCount = 40;
    private readonly PullWorld _pull = new();

    [Theory]
    [InlineData(5)]
    [InlineData(2 * BadCount)]
    public void A_healthy_job_is_one_of_the_next_two_that_a_worker_gets(int failureCount)
    {
        _pull.ChangeRoute(2, static route => route with { AttemptsMax = 100, BackoffInitialMs = 1, BackoffMaxMs = 1 });
        for (var i = 0; i < BadCount; i++)
        {
            _pull.CreateDue("bad" + i);
        }

        for (var i = 0; i < failureCount; i++)
        {
            FailNext();
        }

        _pull.CreateDue("good");
        _pull.World.Run(50);
        string[] next = [FailNext(), FailNext()];

        Assert.Single(next, static id => id.Contains("good", StringComparison.Ordinal));
        Assert.Single(next, static id => id.Contains("bad", StringComparison.Ordinal));
    }

    private string FailNext()
    {
        var job = _pull.PullOne(_pull.Front);
        Assert.True(_pull.Fail(job).IsOk);
        return job.Key.Id;
    }
}
