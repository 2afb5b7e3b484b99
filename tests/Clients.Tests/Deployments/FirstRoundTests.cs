using Microsoft.Extensions.Hosting;
using TimeMachine.Clients.Tests.Client;

namespace TimeMachine.Clients.Tests.Deployments;

/// <summary>The declarations of a new version are in force when its workers begin.</summary>
public sealed class FirstRoundTests : DeploymentTestBase
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    [Fact]
    public async Task An_instance_that_was_taken_for_gone_during_a_long_start_decides_the_fields()
    {
        var old = await StartAsync(Code(route: Hook with { Concurrency = 1 }));
        var slow = Build(Code(route: Hook with { Concurrency = 2 }));
        await slow.Declarations.ApplyAllAsync(CancellationToken.None);
        await old.RunRoundAsync();
        await old.RunRoundAsync(Deployment.Silence);
        Assert.Equal(1, (await RouteAsync()).Concurrency);

        slow.Clock.Advance(Deployment.Silence);
        await slow.RunRoundAsync();
        await old.RunRoundAsync();

        Assert.Equal(2, (await RouteAsync()).Concurrency);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Neither_a_failed_round_nor_a_stop_releases_the_schedules_of_a_local_node(bool stops)
    {
        await DeployAsync(Code(Daily));
        var next = Build(Code());
        var started = next.App.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted;
        next.Network.Before = _ => started.IsCancellationRequested ? FaultyNetwork.BreakAsync() : Task.CompletedTask;
        await next.StartAsync();
        var release = next.Declarations.FirstSuccess!.Task;

        await (stops ? next.App.StopAsync() : Task.CompletedTask);

        Assert.False(release.IsCompleted);
        if (!stops)
        {
            next.Network.Before = _ => Task.CompletedTask;
            await next.RunUntilAsync(() => Task.FromResult(release.IsCompleted));
            Assert.Null(await ScheduleAsync());
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Workers_wait_for_the_first_round_but_not_for_ever(bool isAnswered)
    {
        await DeployAsync(builder => builder.AddJobType<Report>(() => { }, new() { Retries = RetryPlan.None }));
        var next = Build(builder => builder.AddJobType((Report job) => { }));
        var started = next.App.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted;
        var round = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var answer = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var pull = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        next.Network.Before = async request =>
        {
            var path = request.RequestUri!.AbsolutePath;
            if (path.Contains("pull", StringComparison.Ordinal))
            {
                pull.TrySetResult();
            }
            else if (started.IsCancellationRequested && path.StartsWith("/application/", StringComparison.Ordinal))
            {
                round.TrySetResult();
                await answer.Task.WaitAsync(Patience);
            }
        };

        var start = Task.Run(next.StartAsync);
        await round.Task.WaitAsync(Patience);
        var hasBegunEarly = next.App.Services.GetRequiredService<ApplicationStart>().IsReadyForJobs
            || pull.Task.IsCompleted;
        await (isAnswered ? Task.CompletedTask : next.RunUntilAsync(() => Task.FromResult(pull.Task.IsCompleted)));
        answer.SetResult();
        await pull.Task.WaitAsync(Patience);
        await start;

        Assert.False(hasBegunEarly);
        Assert.Equal(1_000, (await RouteAsync()).AttemptsMax);
    }
}
