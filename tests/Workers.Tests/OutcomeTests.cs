namespace TimeMachine.Workers.Tests;

/// <summary>Rule 13: a handler that was told to stop, and then just returns, has not succeeded.</summary>
public sealed class OutcomeTests(SharedNode node)
{
    private const WorkerKind MayJustReturn = TypeScript | Python | PythonAsync | Tm;

    [Theory, On(MayJustReturn)]
    public async Task A_handler_that_returns_at_a_stop_runs_again_without_a_failure(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind, """{"attempts_max":1}""");
        await run.Jobs.CreateAsync("job", "only:first loop:gate");
        var worker = run.Start(run.Usual with { StopWithinSeconds = 1 });
        await run.WaitForEventAsync(Began);

        await worker.SignalAsync("TERM");
        Assert.Equal(0, await run.WaitForEndAsync(worker));
        run.Start(run.Usual with { Name = "second" });

        Assert.Equal("postponed", Assert.Single((await run.WaitForStateAsync("job", "delivered")).Errors).Error);
    }

    [Theory, On(MayJustReturn)]
    public async Task A_handler_that_returns_at_its_timeout_has_failed(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind, """{"timeout_ms":3000}""");
        await run.Jobs.CreateAsync("job", "loop:gate");

        run.Start();

        await run.WaitForRequestsAsync("failures", request => request.Outcomes.Contains("retry"));
        Assert.DoesNotContain("done", run.Requests.SelectMany(request => request.Outcomes));
    }
}
