using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Silos;

/// <summary>The attempt of a grain that was told to stop lasts until its call has ended.</summary>
public sealed class StoppedGrainTests
{
    [Theory]
    [InlineData(true, JobState.Succeeded)]
    [InlineData(false, JobState.Retrying)]
    public async Task A_grain_that_was_told_to_stop_succeeds_only_if_it_says_so(bool saysDone, JobState state)
    {
        using var stop = new CancellationTokenSource();
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var silo = await ParcelSilo.StartAsync(server, "shop", builder => builder
            .AddRoute(GrainJobs.Route, RouteSpec.ForWorkers).AddGrainJob<Cleaning>("cleanings")
            .AddWorkerMiddleware<Stopper>().Services.AddSingleton(stop));
        var job = saysDone
            ? silo.Grains.GetGrain<IDecidingCleaner>(1).JobFor(new Cleaning())
            : silo.Grains.GetGrain<IQuietCleaner>(1).JobFor(new Cleaning());
        await silo.Jobs.ScheduleAsync(job, TimeSpan.Zero, "a");

        await server.AdvanceAsync(TimeSpan.Zero);

        Assert.Equal(state, (await silo.Jobs.GetAsync<GrainJob<Cleaning>>("a"))!.Details.State);
        Assert.Equal(["ended"], silo.Inbox);
    }

    private sealed class Stopper(CancellationTokenSource stop) : IWorkerMiddleware
    {
        public Task<JobOutcome> InvokeAsync(PulledJob job, NextHandler next, CancellationToken cancellationToken) =>
            next(job, stop.Token);
    }
}
