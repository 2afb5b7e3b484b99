using Microsoft.Extensions.Hosting;

namespace TimeMachine.Clients.Tests.Start;

/// <summary>A step of an application's start, such as a migration.</summary>
internal sealed class StartStep(Func<Task> step, StartPhase phase = StartPhase.Start) : IHostedLifecycleService
{
    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => RunAsync(StartPhase.Start);

    public Task StartedAsync(CancellationToken cancellationToken) => RunAsync(StartPhase.Started);

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private Task RunAsync(StartPhase current) => current == phase ? step() : Task.CompletedTask;
}

public enum StartPhase
{
    Start,
    Started,
}
