namespace TimeMachine.Workers.Tests;

/// <summary>Rules 5 to 8: a handler that blocks or hangs harms only its own job.</summary>
public sealed class IsolationTests(SharedNode node)
{
    private const string ShortTimeout = """{"timeout_ms":3000}""";
    private const int AbandonedMax = 100;

    [Theory, On(Four)]
    public async Task The_lease_of_a_handler_that_blocks_is_kept(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind);
        await run.Jobs.CreateAsync("job", "block:gate");

        run.Start();
        await run.WaitForEventAsync(Began);
        await run.WaitForRequestsAsync("renewals", request => request.IsRenewal, count: 2);
        run.Open("gate");

        Assert.Empty((await run.WaitForStateAsync("job", "delivered")).Errors);
    }

    [Theory, On(DotNet | TypeScript | Tm)]
    public async Task Each_job_begins_once_although_the_handlers_of_one_worker_block(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind, """{"attempts_max":1}""");
        await run.Jobs.CreateManyAsync("job", 8, "only:first block:gate");
        run.Start();
        await run.WaitForEventAsync(Began);

        run.Start(run.Usual with { Name = "second" });
        await run.WaitForEventAsync(Began, count: 8);
        run.Open("gate");

        await run.WaitForAllDeliveredAsync();
        Assert.Equal(8, run.Count(Began));
    }

    [Theory, On(Four | PythonAsync)]
    public async Task A_handler_is_told_when_its_job_is_cancelled(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind);
        await run.Jobs.CreateAsync("job", "wait:gate");
        run.Start();
        await run.WaitForEventAsync(Began);

        await run.Jobs.CancelAsync("job");

        await run.WaitForEventAsync(Told);
        await run.WaitForStateAsync("job", "cancelled");
    }

    [Theory, On(Libraries | PythonAsync)]
    public async Task A_lane_waits_for_a_cancelled_handler_whose_slot_serves_other_jobs(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind);
        await run.Jobs.CreateAllAsync(
        [
            ScenarioJobs.SpecOf("stuck", "hang:gate") with { Lane = "ada" },
            ScenarioJobs.SpecOf("next", "pass") with { Lane = "ada" },
        ]);
        run.Start(run.Usual with { Slots = 1 });
        await run.WaitForEventAsync(Began);

        await run.Jobs.CancelAsync("{ada}stuck");
        await run.Jobs.CreateAsync("healthy", "pass");
        await run.WaitForStateAsync("healthy", "delivered");

        Assert.Equal(("claimed", 0), ((await run.Jobs.GetAsync("{ada}stuck")).State, run.Count(Began, "{ada}next")));
        run.Open("gate");
        await run.WaitForStateAsync("{ada}next", "delivered");
    }

    [Theory, On(DotNet | TypeScript | Python)]
    public async Task A_handler_that_has_ended_is_not_told_to_stop(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind);
        run.Faults = request => request.Outcomes.Contains("done") ? Fault.Html(502) : null;
        await run.Jobs.CreateAsync("running", "wait:gate");
        var worker = run.Start(run.Usual with { StopWithinSeconds = 1 });
        await run.WaitForEventAsync(Began, "running");
        await run.Jobs.CreateAsync("ended", kind == Python ? "listen" : "pass");
        await run.WaitForRequestsAsync("reports", request => request.Outcomes.Contains("done"));

        await worker.SignalAsync("TERM");
        await run.WaitForEventAsync(Told, "running");
        run.Faults = _ => null;
        await run.WaitForEndAsync(worker);

        Assert.Equal(0, run.Count(Told, "ended"));
    }

    [Theory, On(Four | PythonAsync)]
    public async Task A_timeout_stops_the_handler_and_is_reported_as_one(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind, ShortTimeout);
        await run.Jobs.CreateAsync("job", "wait:gate");

        run.Start();

        await run.WaitForEventAsync(Told);
        await run.WaitForJobAsync("job", "to time out", HasTimedOut);
    }

    [Theory, On(Four)]
    public async Task A_handler_is_told_when_its_lease_may_have_lapsed(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind, """{"lease_ms":3000}""");
        run.Faults = request => request.IsRenewal ? new Fault.Silence() : null;
        await run.Jobs.CreateAsync("job", "wait:gate");

        run.Start();

        await run.WaitForEventAsync(Told);
    }

    [Theory, On(Four | PythonAsync)]
    public async Task A_handler_that_hangs_is_reported_as_a_timeout_and_frees_its_slot(WorkerKind kind)
    {
        // The timeout limits the first lease, which must not lapse on a slow machine.
        await using var run = await node.BeginAsync(kind, """{"timeout_ms":10000}""");
        await run.Jobs.CreateAsync("stuck", "hang:gate");
        var worker = run.Start(run.Usual with { Slots = 1 });
        await run.WaitForEventAsync(Began);

        await run.Jobs.CreateAsync("healthy", "pass");

        await run.WaitForStateAsync("healthy", "delivered");
        await run.WaitForJobAsync("stuck", "to time out", HasTimedOut);
        await run.WaitAsync("a line about the job", () => worker.HasLogged("stuck"));
    }

    [Theory, On(Libraries)]
    public async Task The_job_of_an_abandoned_handler_does_not_begin_again_beside_it(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind, ShortTimeout);
        await run.Jobs.CreateAsync("stuck", "hang:gate");
        run.Start(run.Usual with { Slots = 1 });
        await run.WaitForEventAsync(Began);

        await run.WaitForRequestsAsync("returns", request => request.Outcomes.Contains("decline"));

        Assert.Equal(1, run.Count(Began));
        run.Open("gate");
        await run.WaitForStateAsync("stuck", "delivered");
    }

    [Theory, On(Libraries)]
    public async Task An_abandoned_handler_that_finishes_is_reported_as_done(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind, ShortTimeout);
        await run.Jobs.CreateAsync("stuck", "hang:gate");
        run.Faults = request =>
            request.IsPull && run.Requests.Any(one => one.Outcomes.Contains("retry")) ? Fault.Html(502) : null;
        run.Start(run.Usual with { Slots = 1 });
        await run.WaitForRequestsAsync("reports", request => request.Outcomes.Contains("retry") && request.HasEnded);

        run.Open("gate");

        await run.WaitForRequestsAsync("reports of done", request => request.Outcomes.Contains("done"));
    }

    [Theory, On(Embedded)]
    public async Task A_worker_is_unhealthy_until_its_abandoned_handler_ends(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind);
        var worker = run.Start();
        await run.WaitAsync("good health", () => worker.Health == "healthy");

        await AbandonAsync(run, count: 1);
        await run.WaitAsync("bad health", () => worker.Health == "unhealthy");
        run.Open("gate");

        await run.WaitAsync("good health", () => worker.Health == "healthy");
    }

    [Theory, On(Libraries)]
    public async Task A_standalone_worker_with_100_abandoned_handlers_ends_with_an_error(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind);
        var worker = run.Start(run.Usual with { Slots = AbandonedMax, StopWithinSeconds = 1 });

        await AbandonAsync(run, AbandonedMax);

        Assert.NotEqual(0, await run.WaitForEndAsync(worker));
    }

    [Theory, On(Embedded)]
    public async Task An_application_with_100_abandoned_handlers_pulls_again_when_they_end(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind);
        run.Start(run.Usual with { Slots = AbandonedMax + 1 });

        await AbandonAsync(run, AbandonedMax);
        await run.WaitForLastPullAsync();
        await run.Jobs.CreateAsync("healthy", "pass");
        run.Open("gate");

        await run.WaitForStateAsync("healthy", "delivered");
    }

    /// <summary>Cancels jobs whose handlers hang until the gate opens.</summary>
    private static async Task AbandonAsync(Scenario run, int count)
    {
        await run.Jobs.CreateManyAsync("stuck", count, "hang:gate");
        await run.WaitForEventAsync(Began, count: count);
        await Task.WhenAll(Enumerable.Range(1, count).Select(number => run.Jobs.CancelAsync($"stuck{number}")));
    }

    private static bool HasTimedOut(SeenJob job) => job.Errors.Any(
        attempt => $"{attempt.Error} {attempt.Message}".Contains("timeout", StringComparison.Ordinal));
}
