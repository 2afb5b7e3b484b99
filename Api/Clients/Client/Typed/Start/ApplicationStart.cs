using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace TimeMachine.Client;

/// <summary>Lets background work wait until the application has started, and so until after its migrations.</summary>
/// <remarks>Ask it in a hosted service's <c>StartAsync</c> or later. If a program starts its hosted services by hand,
/// there is no start to wait for.</remarks>
internal sealed partial class ApplicationStart(HostPurpose purpose, IServiceProvider services)
    : IHostedLifecycleService, IDisposable
{
    private static readonly TimeSpan FirstReminder = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LaterReminders = TimeSpan.FromMinutes(1);

    private readonly IHostApplicationLifetime? _lifetime = services.GetService<IHostApplicationLifetime>();
    private readonly ILogger _log = services.GetService<ILogger<JobWorker>>() ?? NullLogger<JobWorker>.Instance;
    private bool _isByGenericHost;
    private ITimer? _reminders;

    /// <summary>Whether a tool has loaded the program only to inspect it. It then never counts as started.</summary>
    public bool IsInspected => purpose.Inspector is not null;

    /// <summary>Whether the workers may take jobs.</summary>
    public bool IsReadyForJobs => HasStarted && WaitForFirstRound().IsCompleted;

    /// <summary>After the start, waits until a node has the declarations, and has reset the removed options.
    /// <see cref="DeclarationWatch"/> sets it if it runs rounds.</summary>
    public Func<Task> WaitForFirstRound { get; set; } = static () => Task.CompletedTask;

    /// <summary>Returns why <see cref="WaitForFirstRound"/> does not end; null if nothing has failed.</summary>
    public Func<string?> FindObstacle { get; set; } = static () => null;

    private bool HasStarted => !IsInspected && (!IsByHost || _lifetime!.ApplicationStarted.IsCancellationRequested);

    /// <summary>The older web host has its own lifetime, and does not call <see cref="StartingAsync"/>.</summary>
    private bool IsByHost => _lifetime is not null
        && (_isByGenericHost || _lifetime.GetType().Namespace == "Microsoft.AspNetCore.Hosting");

    /// <summary>Waits until the host has started. After a failed start, only the token ends the wait.</summary>
    public async Task WaitAsync(CancellationToken token)
    {
        if (HasStarted)
        {
            return;
        }

        // The work must not run on the thread of the host's other callbacks.
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var registration = IsInspected ? default : _lifetime!.ApplicationStarted.Register(started.SetResult);
        await started.Task.WaitAsync(token).ConfigureAwait(false);
    }

    /// <summary>Waits until <see cref="IsReadyForJobs"/>.</summary>
    public async Task WaitUntilReadyForJobsAsync(CancellationToken token)
    {
        await WaitAsync(token).ConfigureAwait(false);
        await WaitForFirstRound().WaitAsync(token).ConfigureAwait(false);
    }

    /// <summary>Makes the host's start wait for some work. A stop ends the wait without an error, because the host
    /// then stops its services, and lets their open requests end.</summary>
    /// <param name="work">Its error fails the start.</param>
    /// <param name="token">The token of the start.</param>
    public async Task HoldAsync(Task work, CancellationToken token)
    {
        var wait = work.WaitAsync(token);
        await wait.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (work.IsFaulted)
        {
            // The failure may be the cause of the stop.
            await work.WaitAsync(CancellationToken.None).ConfigureAwait(false);
        }

        if (!wait.IsCanceled || _lifetime is not { ApplicationStopping.IsCancellationRequested: true })
        {
            await wait.ConfigureAwait(false);
        }
    }

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        // A generic host passes its own token.
        _isByGenericHost = cancellationToken.CanBeCanceled;
        BeginReminders();
        return Task.CompletedTask;
    }

    public Task StartAsync(CancellationToken cancellationToken)
    {
        BeginReminders();
        return Task.CompletedTask;
    }

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken)
    {
        Dispose();
        return Task.CompletedTask;
    }

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose() => _reminders?.Dispose();

    private void BeginReminders()
    {
        var options = services.GetRequiredService<IOptions<TimeMachineOptions>>().Value;
        if (_reminders is null && !HasStarted && options.RunsJobs && services.GetServices<RegisteredWorker>().Any())
        {
            _reminders = options.RetryClock.CreateTimer(_ => LogWaiting(), null, FirstReminder, LaterReminders);
            _lifetime!.ApplicationStarted.Register(Dispose);
        }
    }

    [LoggerMessage(
        LogLevel.Information,
        "The workers wait for the application's start. No job runs until all hosted services have started, so a "
        + "service that waits for a job must do that after ApplicationStarted.")]
    private partial void LogWaiting();
}
