using TimeMachine.Client;

namespace TimeMachine.Workers.Tests;

/// <summary>Rules 9 and 9a: a failure ends only its own attempt, which says what broke and where.</summary>
public sealed class FailureTests(SharedNode node)
{
    private const string OneAttempt = """{"attempts_max":1}""";

    [Theory, On(Libraries | PythonAsync)]
    public async Task A_failure_has_its_inner_errors(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind, OneAttempt);
        await run.Jobs.CreateAsync("job", "fail");

        run.Start();

        var failure = Assert.Single((await run.WaitForStateAsync("job", "dead")).Errors);
        Assert.Matches(@"the order has failed; caused by [\w.]+: the card was declined", failure.Message);
    }

    [Theory, On(Four)]
    public async Task A_failure_has_its_worker_its_type_and_its_first_frames(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind, OneAttempt);
        await run.Jobs.CreateAsync("job", "fail");

        run.Start();

        var failure = Assert.Single((await run.WaitForStateAsync("job", "dead")).Errors);
        Assert.Equal("first", failure.Worker);
        if (kind != Tm)
        {
            Assert.Matches("InvalidOperationException|RangeError|ValueError", failure.ErrorType);
            Assert.Matches(@"Steps\.PerformAsync|worker\.mjs|worker\.py", failure.ErrorStack?.Split('\n')[0]);
        }
    }

    [Theory, On(Four | DotNetEmbedded | PythonAsync)]
    public async Task An_error_without_a_usable_text_fails_only_its_attempt(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind);
        await run.Jobs.CreateAsync("job", "once odd");

        run.Start(run.Usual with { Slots = 1 });

        var failure = Assert.Single((await run.WaitForStateAsync("job", "delivered")).Errors);
        Assert.Matches(kind == Tm ? "137|KILL|signal" : "Odd(Error|Exception)", failure.Message);
    }

    [Theory, On(Four)]
    public async Task Unreadable_data_fails_only_its_job(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind, OneAttempt);
        var huge = ScenarioJobs.SpecOf("huge", "") with { Meta = new string('7', 5_000) };
        await run.Jobs.CreateAllAsync([huge, ScenarioJobs.SpecOf("healthy", "pass")]);

        run.Start();

        await run.WaitForStateAsync("healthy", "delivered");
        Assert.NotEqual("lease_expired", Assert.Single((await run.WaitForStateAsync("huge", "dead")).Errors).Error);
    }

    [Theory, On(Four)]
    public async Task Jobs_that_may_have_killed_two_workers_do_not_run_together(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind, """{"lease_ms":3000,"attempts_max":10}""");

        // If a kill is late, the worker postpones a job at the end of its lease, which would not count as a lapse.
        run.Faults = request => request.IsRenewal || request.Outcomes.Contains("postpone") ? new Fault.Close() : null;
        await run.Jobs.CreateManyAsync("job", 2, "wait:gate");
        for (var killCount = 0; killCount < 2; killCount++)
        {
            var killed = run.Start();
            await run.WaitAsync("both jobs", () => HasBegunBoth(killed) || HasDeclined());
            await killed.SignalAsync("KILL");
        }

        await run.WaitAsync("both lapses", async () => (await run.Jobs.ListAsync()).All(job => job.Errors.Count >= 2));
        run.Faults = _ => null;
        run.Start();

        await run.WaitAsync("a declined job", HasDeclined);
        run.Open("gate");
        await run.WaitForAllDeliveredAsync();

        static bool HasBegunBoth(WorkerProcess one) => one.Count(Began, "job1") > 0 && one.Count(Began, "job2") > 0;

        bool HasDeclined() => run.Requests.Any(request => request.Outcomes.Contains("decline"));
    }

    [Theory, On(Libraries)]
    public async Task Many_long_reports_stay_within_the_limit_of_a_body(WorkerKind kind)
    {
        const int Count = 750;
        await using var run = await node.BeginAsync(kind, OneAttempt);

        // A worker that is short of CPU may release all jobs before one begins, so the proxy passes releases on.
        run.Faults = request => request.Outcomes.Any(outcome => outcome != "release") ? Fault.Html(502) : null;
        await run.Jobs.CreateManyAsync("job", Count, "loud");
        var createdCount = Count;

        // A worker stops pulling when it holds twice as many jobs as it has slots.
        var worker = run.Start(run.Usual with { Slots = Count / 2 });
        await run.WaitAsync("a job to begin", HasBegunAsync);
        await run.WaitForLastPullAsync();

        run.Faults = _ => null;

        await run.WaitAsync("all reports", AreAllDeadAsync);
        var last = await run.Jobs.GetAsync(worker.Events.Last(one => one.Name == Began).Job);
        Assert.Equal("worker", Assert.Single(last.Errors).Error);
        Assert.All(run.Requests, request => Assert.InRange(request.BodyBytes, 0, 4 << 20));

        async Task<bool> AreAllDeadAsync() => await run.Jobs.CountAsync(JobState.Dead) == createdCount;

        // A pull of this size can time out on a slow machine. An older node then counts an attempt for each job,
        // so all of them die, and the test needs new ones.
        async Task<bool> HasBegunAsync()
        {
            if (await AreAllDeadAsync())
            {
                await run.Jobs.CreateManyAsync($"after{createdCount}-", Count, "loud");
                createdCount += Count;
            }

            return worker.Count(Began) > 0;
        }
    }

    [Theory, On(Python)]
    public async Task A_handler_can_terminate_a_process_that_it_has_forked(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind, OneAttempt);
        await run.Jobs.CreateAsync("job", "fork");

        run.Start();

        var failure = Assert.Single((await run.WaitForStateAsync("job", "dead")).Errors);
        Assert.Contains("TimeoutError", failure.Message, StringComparison.Ordinal);
    }
}
