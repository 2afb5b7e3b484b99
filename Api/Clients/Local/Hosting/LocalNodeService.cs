using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using TimeMachine.Client;

namespace TimeMachine.Local;

/// <summary>Ties a local node to the application's host. The node starts beside the other services, and stops after
/// them, so that workers can report their last jobs.</summary>
internal sealed partial class LocalNodeService : IHostedLifecycleService, IAsyncDisposable, IDisposable
{
    public const string Section = "TimeMachine:LocalNode";

    /// <summary>A failure within this time fails the application's start. A later one fails the health check.</summary>
    private static readonly TimeSpan StartWait = TimeSpan.FromSeconds(30);

    private readonly CancellationTokenSource _stop = new();
    private readonly IServiceProvider _services;
    private readonly ILogger _log;
    private readonly TestDirectory? _temporary;
    private readonly LocalDirectory _directory;
    private readonly string? _backups;
    private readonly AbandonedStores _abandoned;
    private readonly NodeSupervisor _supervisor;
    private readonly ScheduleHold _hold;
    private readonly Lock _gate = new();
    private volatile Task? _supervision;

    /// <exception cref="InvalidOperationException">The configuration changes a setting that is fixed.</exception>
    public LocalNodeService(DirectoryChoice choice, IServiceProvider services)
    {
        _services = services;
        _log = services.GetService<ILoggerFactory>()?.CreateLogger("TimeMachine.LocalNode") ?? NullLogger.Instance;
        _temporary = choice.IsInheritedByTest() ? new TestDirectory(_log) : null;
        _directory = new LocalDirectory(_temporary?.FullPath ?? choice.FullPath);
        var settings = ChosenSettings.Read(services.GetService<IConfiguration>(), choice, _temporary is not null);
        _backups = settings.GetValueOrDefault(ChosenSettings.BackupDirectory);
        var stopping = services.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? default;
        _supervisor = new NodeSupervisor(_directory, settings, _log, () => stopping.IsCancellationRequested);
        _hold = new ScheduleHold(services);
        _abandoned = new AbandonedStores(choice, _log);
        Handler = new LocalNodeHandler(Start);
    }

    public LocalNodeHandler Handler { get; }

    public StartGate Gate { get; } = new();

    /// <summary>False if the settings name a cluster or a test server, or a tool inspects the program.</summary>
    public bool IsInUse => _services.GetRequiredService<IOptions<TimeMachineOptions>>().Value.Handler == Handler;

    /// <summary>Starts the node unless that was done. A program may schedule jobs before its host starts.</summary>
    public NodeStatus Start()
    {
        if (_supervision is null)
        {
            BeginSupervision();
        }

        return _supervisor.Status;
    }

    public void StartIfInUse()
    {
        if (IsInUse)
        {
            BeginSupervision();
        }
    }

    public IHealthCheck CreateHealthCheck() =>
        new LocalNodeHealth(Start(), _directory, _services.GetRequiredService<StrandedJobs>());

    public void WarnAboutTokens() => LogTokensUnused(_directory.FullPath);

    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        if (!IsInUse)
        {
            await RefuseLeftJobsAsync(cancellationToken).ConfigureAwait(false);
            return;
        }

        var status = Start();
        Gate.HoldForNode(WaitForNodeAsync(status));
        if (await status.WaitForDirectoryAsync(cancellationToken).ConfigureAwait(false) is { } failure)
        {
            await FailAsync(failure).ConfigureAwait(false);
        }
    }

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _hold.NoteHostBegins();
        return Task.CompletedTask;
    }

    /// <summary>The web server already serves requests. The host counts as started only with its node, because
    /// programs then read the node's address or health, and expect its failure as the error of the start.</summary>
    public async Task StartedAsync(CancellationToken cancellationToken)
    {
        if (Gate.HasNode)
        {
            var start = _services.GetRequiredService<ApplicationStart>();
            await start.HoldAsync(Gate.WaitForNodeAsync(CancellationToken.None), cancellationToken)
                .ConfigureAwait(false);
            if (Gate.NodeFailure is { } failure)
            {
                await FailAsync(failure).ConfigureAwait(false);
            }
        }
    }

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => StopNodeAsync();

    public async ValueTask DisposeAsync()
    {
        await StopNodeAsync().ConfigureAwait(false);
        Dispose();
    }

    /// <summary>The node then stops in the background, which still uses the token.</summary>
    public void Dispose()
    {
        _stop.Cancel();
        Handler.Dispose();
    }

    /// <returns>Null if the node is up or only late, or else why it cannot start.</returns>
    private async Task<string?> WaitForNodeAsync(NodeStatus status)
    {
        var time = _services.GetService<TimeProvider>() ?? TimeProvider.System;
        try
        {
            return await status.WaitForFirstResultAsync(StartWait, time).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            LogLate(_directory.FullPath, status.Problem);
            return null;
        }
    }

    /// <summary>Runs before the application declares anything in its cluster, so that a move finds that empty.
    /// </summary>
    private async Task RefuseLeftJobsAsync(CancellationToken token)
    {
        var usesCluster = _temporary is null
            && !_services.GetRequiredService<ApplicationStart>().IsInspected
            && _services.GetService<SteppedWorkers>() is null;
        if (usesCluster && await _abandoned.FindBesideClusterAsync(token).ConfigureAwait(false) is { } refusal)
        {
            throw new InvalidOperationException(refusal);
        }
    }

    private async Task FailAsync(string failure)
    {
        await StopNodeAsync().ConfigureAwait(false);
        throw new InvalidOperationException(failure);
    }

    private void BeginSupervision()
    {
        lock (_gate)
        {
            // The first caller may be a request, whose trace and logging scope must not stay with the node.
            using (ExecutionContext.SuppressFlow())
            {
                _supervision ??= Task.Run(SuperviseAsync);
            }
        }
    }

    private void WarnAboutMemory()
    {
        var machineMib = LocalSettings.MachineMib;
        var shareMib = LocalSettings.ShareMibOf(machineMib);
        if (shareMib * 2 > machineMib)
        {
            LogLittleMemory(shareMib, machineMib);
        }
    }

    private async Task SuperviseAsync()
    {
        try
        {
            var refusal = DiskRefusal.Find(_directory.FullPath, _backups, _services)
                ?? await _abandoned.FindBesideNodeAsync(_stop.Token).ConfigureAwait(false);
            if (refusal is not null)
            {
                _supervisor.Status.SetFailed(refusal, failsTheStart: true);
                return;
            }

            WarnAboutMemory();
            using var temporary = _temporary?.Open();
            await _hold.RunAsync(release => _supervisor.RunAsync(release, _stop.Token)).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            _supervisor.Status.SetStopped();
        }
        catch (Exception error)
        {
            LogEnded(error);
            _supervisor.Status.SetFailed($"The local node has ended: {error.Message}", failsTheStart: true);
        }
    }

    private async Task StopNodeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await (_supervision ?? Task.CompletedTask).WaitAsync(CancellationToken.None).ConfigureAwait(false);
    }

    [LoggerMessage(
        LogLevel.Warning,
        "The application has a token provider for a cluster, but no Urls. Its jobs go to the local node in "
        + "{Directory}.")]
    private partial void LogTokensUnused(string directory);

    [LoggerMessage(LogLevel.Warning, "The application starts before its local node in {Directory} is ready. {Reason}")]
    private partial void LogLate(string directory, string reason);

    [LoggerMessage(
        LogLevel.Warning,
        "Under load, the local node may use {ShareMib} MiB of the {MachineMib} MiB that it shares with the "
        + "application. Give them at least 1,024 MiB.")]
    private partial void LogLittleMemory(long shareMib, long machineMib);

    [LoggerMessage(
        LogLevel.Critical, "The local node has ended because of an internal error. Restart the application.")]
    private partial void LogEnded(Exception error);
}
