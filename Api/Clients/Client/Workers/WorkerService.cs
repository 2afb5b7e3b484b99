using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace TimeMachine.Client;

/// <summary>Runs a registered worker with the application's host.</summary>
internal sealed class WorkerService(RegisteredWorker worker, IServiceProvider services) : BackgroundService
{
    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        services.GetService<SteppedWorkers>() is not null
            ? Task.CompletedTask
            : worker.Create(services).RunAsync(worker.HandlerOf(services), stoppingToken);
}
