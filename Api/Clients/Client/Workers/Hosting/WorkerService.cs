using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace TimeMachine.Client;

/// <summary>Runs a registered worker once the application's host has started, and never stops that host.</summary>
/// <remarks>A host stops its services one after the other. So the worker's stop begins at the first sign of a shutdown,
/// together with that of all other workers, and <see cref="StopAsync"/> only waits for it.</remarks>
internal sealed class WorkerService(RegisteredWorker registered, IServiceProvider services)
    : IHostedLifecycleService, IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly CancellationTokenSource _hurry = new();
    private CancellationTokenRegistration _onStopping;
    private CancellationTokenRegistration _onTimeout;
    private JobWorker? _worker;
    private Task _run = Task.CompletedTask;

    private EarlyWork EarlyWork => field ??= services.GetRequiredService<EarlyWork>();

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

        return EarlyWork.IsOver
            ? _worker.FindProblems()
            : [new(registered.Route, "The worker waits for the application's start.", IsSevere: false)];
    }

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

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
        }

        return Task.CompletedTask;
    }

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <param name="cancellationToken">Canceled at the host's <c>ShutdownTimeout</c>. The running jobs are then cut off
    /// and postponed, because their leases would otherwise lapse.</param>
    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        if (!_run.IsCompleted && _onTimeout == default)
        {
            await _stop.CancelAsync().ConfigureAwait(false);
            _onTimeout = cancellationToken.Register(_hurry.Cancel);
        }
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await StoppingAsync(cancellationToken).ConfigureAwait(false);
        await _run.WaitAsync(CancellationToken.None).ConfigureAwait(false);
    }

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>A host may be disposed of without a stop. The sources have no timers, and the run still uses them.
    /// </summary>
    public void Dispose()
    {
        _onStopping.Dispose();
        _onTimeout.Dispose();
        _stop.Cancel();
        _hurry.Cancel();
    }

    private async Task RunAsync(JobWorker worker, JobHandler handler)
    {
        try
        {
            await EarlyWork.RunAsync(registered.Route, handler, RunWithAsync, _stop.Token).ConfigureAwait(false);
        }
        catch (Exception error)
        {
            worker.Log.Error("The worker has ended because of an internal error. Restart the application.", error);
            throw;
        }

        Task RunWithAsync(JobHandler chosen, CancellationToken stop) => worker.RunAsync(chosen, stop, _hurry.Token);
    }
}
