namespace TimeMachine.Workers.Tests;

/// <summary>Progress, postponements, and the limit of a route's running jobs.</summary>
public sealed class LongWorkTests(SharedNode node)
{
    [Theory, On(Four | PythonAsync)]
    public async Task A_running_job_shows_its_worker_and_its_newest_progress(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind);
        await run.Jobs.CreateAsync("job", "progress:1 wait:half progress:2 progress:3 wait:end");

        run.Start();
        await run.WaitForJobAsync("job", "to have progress 1", job => (int?)job.Progress == 1);
        run.Open("half");
        var job = await run.WaitForJobAsync("job", "to have progress 3", job => (int?)job.Progress == 3);

        Assert.Equal("first", job.Worker);
        var sent = run.Requests.SelectMany(request => request.Body["progress"]?.AsArray() ?? []).ToList();
        Assert.True((long)sent[^1]!["sequence"]! > (long)sent[0]!["sequence"]!);
    }

    [Theory, On(Four | PythonAsync)]
    public async Task The_last_progress_reaches_the_next_attempt(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind);
        await run.Jobs.CreateAsync("failed", "once progress:1 progress:7 fail");
        await run.Jobs.CreateAsync("postponed", "once progress:1 progress:7 postpone");

        var worker = run.Start();
        await run.WaitForEventAsync(Began, count: 4);

        Assert.All(
            worker.Events.Where(one => one.Name == Began).GroupBy(one => one.Job, one => one.Detail),
            received => Assert.Equal(["null", "7"], received));
    }

    [Theory, On(Four)]
    public async Task A_postponement_is_no_failure(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind, """{"attempts_max":1}""");
        await run.Jobs.CreateAsync("job", "postpone");

        run.Start();

        var returns = (await run.WaitForJobAsync("job", "to return twice", job => job.Errors.Count >= 2)).Errors;
        Assert.All(returns, attempt => Assert.Equal("postponed", attempt.Error));
        Assert.InRange(returns[1].At - returns[0].At, 1_000, long.MaxValue);
    }

    [Theory, On(Libraries)]
    public async Task A_retry_after_a_chosen_delay_is_a_failure(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind, """{"attempts_max":2}""");
        await run.Jobs.CreateAsync("job", "later");

        run.Start();

        var failures = (await run.WaitForStateAsync("job", "dead")).Errors;
        Assert.Equal(2, failures.Count);
        Assert.InRange(failures[1].At - failures[0].At, 1_000, long.MaxValue);
    }

    [Theory, On(Four)]
    public async Task A_route_limits_its_running_jobs_across_all_workers(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind, """{"concurrency":2}""");
        await run.Jobs.CreateManyAsync("job", 6, "wait:gate");

        run.Start();
        run.Start(run.Usual with { Name = "second" });
        await run.WaitForEventAsync(Began, count: 2);
        await run.WaitForRequestsAsync("pulls of the first worker", request => IsPullOf(request, "first"), count: 2);
        await run.WaitForRequestsAsync("pulls of the second worker", request => IsPullOf(request, "second"), count: 2);

        Assert.Equal(2, run.Count(Began));
        run.Open("gate");
        await run.WaitForAllDeliveredAsync();

        static bool IsPullOf(ProxiedRequest request, string worker) =>
            request is { IsPull: true, HasEnded: true } && (string?)request.Body["worker"] == worker;
    }
}
