using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace TimeMachine.Client;

/// <summary>Runs a registered worker once the application's host has started, and never stops that host.</summary>
/// <remarks>The worker's stop begins at the first sign of a shutdown. <see cref="JobsFirstHost"/> waits for it before
/// the other services stop.</remarks>
internal sealed class WorkerService(RegisteredWorker registered, IServiceProvider services)
    : IHostedService, IDisposable
{
    private readonly ApplicationStart _start = services.GetRequiredService<ApplicationStart>();
    private readonly CancellationTokenSource _stop = new();
    private readonly CancellationTokenSource _hurry = new();
    private CancellationTokenRegistration _onStopping;
    private JobWorker? _worker;
    private Task _run = Task.CompletedTask;

    public IEnumerable<WorkerProblem> FindProblems()
    {
        if (_run.Exception is { } crash)
        {
            return [new(registered.Route, ErrorText.Of("The worker has ended", crash), IsSevere: true)];
        }

        if (_worker is null)
        {
            return [];
        }

        if (_start.IsReadyForJobs)
        {
            return _worker.Parts.Health.FindProblems();
        }

        return _start.FindObstacle() is { } obstacle
            ? [new(registered.Route, $"The worker cannot begin. {obstacle}", IsSevere: true)]
            : [new(registered.Route, "The worker waits for the application's start.", IsSevere: false)];
    }

    public Task StartAsync(CancellationToken cancellationToken)
    {
        var runsJobs = services.GetRequiredService<IOptions<TimeMachineOptions>>().Value.RunsJobs;
        if (runsJobs && services.GetService<SteppedWorkers>() is null)
        {
            var (worker, handler) = registered.Create(services);
            var stopping = services.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? default;
            _onStopping = stopping.Register(_stop.Cancel);
            _worker = worker;
            _run = RunAsync(worker, handler);
            services.GetRequiredService<RunningJobs>().Add(this);
        }

        return Task.CompletedTask;
    }

    /// <param name="cancellationToken">Canceled at the host's <c>ShutdownTimeout</c>. The running jobs are then cut off
    /// and postponed, because their leases would otherwise lapse.</param>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        using var onTimeout = cancellationToken.Register(_hurry.Cancel);
        await _run.WaitAsync(CancellationToken.None).ConfigureAwait(false);
    }

    /// <summary>A host may be disposed of without a stop. The sources have no timers, and the run still uses them.
    /// </summary>
    public void Dispose()
    {
        _onStopping.Dispose();
        _stop.Cancel();
        _hurry.Cancel();
    }

    private async Task RunAsync(JobWorker worker, JobHandler handler)
    {
        try
        {
            await _start.WaitUntilReadyForJobsAsync(_stop.Token).ConfigureAwait(false);
            await worker.RunAsync(handler, _stop.Token, _hurry.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException error) when (error.CancellationToken == _stop.Token)
        {
            // The application has stopped during its start.
            return;
        }
        catch (Exception error)
        {
            worker.Parts.Log.Error(
                "The worker has ended because of an internal error. Restart the application.", error);
            throw;
        }
    }
}
