using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace TimeMachine.Client;

/// <summary>Lets background work wait until the application has started, and so until after its migrations.</summary>
/// <remarks>Ask it in a hosted service's <c>StartAsync</c> or later. If a program starts its hosted services by hand,
/// there is no start to wait for.</remarks>
internal sealed partial class ApplicationStart(HostPurpose purpose, IServiceProvider services) : IHostedLifecycleService
{
    /// <summary>A start that takes this much longer than some work of its own may be waiting for that work.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    private readonly IHostApplicationLifetime? _lifetime = services.GetService<IHostApplicationLifetime>();
    private readonly ILogger _log = services.GetService<ILogger<JobWorker>>() ?? NullLogger<JobWorker>.Instance;
    private CancellationToken _ofHost;
    private Task _inspection = Task.CompletedTask;
    private volatile bool _haveServicesStarted;

    /// <summary>Whether a tool has loaded the program only to inspect it. It then never counts as started.</summary>
    public bool IsInspected => purpose.Inspector is not null;

    /// <summary>Whether background work may run.</summary>
    public bool HasStarted => !IsInspected && (!IsByHost || _lifetime!.ApplicationStarted.IsCancellationRequested);

    /// <summary>Whether the host has given up its start.</summary>
    public bool HasFailed => IsByHost && IsOver(_ofHost) && !_lifetime!.ApplicationStarted.IsCancellationRequested;

    /// <summary>The clock for <see cref="Patience"/>.</summary>
    public TimeProvider Time => services.GetRequiredService<IOptions<TimeMachineOptions>>().Value.RetryClock;

    /// <summary>A generic host passes its own token. The older web host has its own lifetime, and makes no such call.
    /// </summary>
    private bool IsByHost => _lifetime is not null
        && (_ofHost.CanBeCanceled || _lifetime.GetType().Namespace == "Microsoft.AspNetCore.Hosting");

    /// <summary>Waits until <see cref="HasStarted"/>. After a failed start, only the token ends the wait.</summary>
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

    /// <summary>Waits for the start, unless the start may itself be waiting for the work. The wait then ends after
    /// <see cref="Patience"/>, with a warning.</summary>
    /// <param name="name">The subject of the warning, such as "The outbox".</param>
    /// <param name="hasWork">Completes when this process has created some of the work.</param>
    /// <param name="token">Cancels the wait.</param>
    public async Task WaitAsync(string name, Task hasWork, CancellationToken token)
    {
        var started = WaitAsync(token);
        if (await Task.WhenAny(started, hasWork.WaitAsync(token)).ConfigureAwait(false) != started)
        {
            await started.WaitAsync(Patience, Time, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!started.IsCompleted && !token.IsCancellationRequested && !IsInspected && !HasFailed)
            {
                LogEarly(name);
                return;
            }
        }

        await started.ConfigureAwait(false);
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
        _ofHost = cancellationToken;
        if (IsInspected && IsByHost)
        {
            _inspection = new InspectedStart(services, _log).EndIfStuckAsync(_lifetime!, () => _haveServicesStarted);
        }

        return Task.CompletedTask;
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken)
    {
        _haveServicesStarted = true;
        return Task.CompletedTask;
    }

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => _inspection.WaitAsync(cancellationToken);

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>A host has no event for a failed start. But it disposes of the token's source when it leaves the start.
    /// </summary>
    private static bool IsOver(CancellationToken ofStart)
    {
        try
        {
            return ofStart.WaitHandle.WaitOne(0);
        }
        catch (ObjectDisposedException)
        {
            return true;
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "{Name} begins before the application has started, because the start has given it work, and may be waiting "
        + "for that. To avoid this, create the work after ApplicationStarted.")]
    private partial void LogEarly(string name);
}
