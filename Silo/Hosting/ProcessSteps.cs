using Microsoft.AspNetCore.Hosting.Server;
using TimeMachine.Api.Hosting;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Failures;
using TimeMachine.Grains.Lifecycle;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Sql;

namespace TimeMachine.Silo.Hosting;

/// <summary>Carries out the <see cref="NodeSteps"/> that belong to the process. Each method may rely on the steps that
/// its step needs, and an empty one has work only in a silo. <paramref name="endWith"/> sets the exit status, and stops
/// the node.</summary>
internal abstract partial class ProcessSteps(
    SiloSettings settings,
    CancellationTokenSource stop,
    Action<NodeStartProblem> endWith,
    ILogger logger,
    TimeProvider time) : INodeProcess
{
    /// <summary>A slow request must leave the later steps time to finish the open jobs.</summary>
    private static readonly TimeSpan OpenRequestsMax = TimeSpan.FromSeconds(20);

    private WebApplication? _app;
    private string? _lastWait;

    public IServiceProvider Services => _app!.Services;

    public bool HasJoined => _app is { Lifetime.ApplicationStarted.IsCancellationRequested: true };

    protected SiloSettings Settings => settings;

    protected ILogger Log => logger;

    protected TimeProvider Time => time;

    public virtual Task OpenPortAsync(CancellationToken token) => Task.CompletedTask;

    public virtual Task ClosePortAsync() => Task.CompletedTask;

    public virtual void NoteSqlWait()
    {
    }

    public abstract Task ReadPlanAsync(CancellationToken token);

    /// <summary>Returns a message if a full disk has caused an error of the start.</summary>
    public abstract string? FindFullDisk(Exception error);

    // A host that failed to start cannot be started again, so each try builds a new one.
    public Task BuildServicesAsync()
    {
        _app = Build((problem, _) => endWith(problem));
        ServiceFailures.Watch(Services, Fail);
        return Task.CompletedTask;
    }

    public async Task DisposeServicesAsync()
    {
        if (Interlocked.Exchange(ref _app, null) is { } app)
        {
            await app.DisposeAsync();
        }
    }

    public virtual Task CheckMembersAsync(CancellationToken token) => Task.CompletedTask;

    public virtual async Task JoinAsync(CancellationToken token)
    {
        var app = _app!;
        await app.StartAsync(token);

        // The host may ask for a stop too, for example at SIGQUIT.
        app.Lifetime.ApplicationStopping.Register(stop.Cancel);
    }

    public async Task LeaveAsync()
    {
        var app = _app!;
        if (HasJoined)
        {
            await app.StopAsync(CancellationToken.None);
        }
        else
        {
            await StopFailedAsync(app);
        }
    }

    public virtual Task StartSqlRepairAsync() => Task.CompletedTask;

    public virtual Task StopSqlRepairAsync(CancellationToken hurry) => Task.CompletedTask;

    public virtual Task AnnounceRestAsync()
    {
        LogRunning(settings.Node.Name, settings.Cluster.Id, settings.Listen.Address, settings.Listen.RestPort);
        PlainHttp.WarnIfOpen(logger, settings.Api, [settings.RestUrl]);
        return Task.CompletedTask;
    }

    /// <summary>Ends the long polls, and waits for the other open requests. It may run twice.</summary>
    public async Task CloseRestAsync(CancellationToken hurry)
    {
        using var limit = new CancellationTokenSource(OpenRequestsMax, time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(hurry, limit.Token);
        _app!.Lifetime.StopApplication();
        await Services.GetRequiredService<IServer>().StopAsync(end.Token);
    }

    public Task StartPlanCopyAsync() => StartAsync(Services.GetRequiredService<ClusterCopyKeeper>());

    public Task StopPlanCopyAsync(CancellationToken hurry) =>
        Services.GetRequiredService<ClusterCopyKeeper>().StopAsync(hurry);

    public async Task EndTrafficAsync(CancellationToken hurry)
    {
        _app!.Lifetime.StopApplication();
        await Services.GetRequiredService<INode>().HandOverAsync(hurry);
        await Services.GetRequiredService<RestTraffic>().WaitUntilQuietAsync(hurry);
        await CloseRestAsync(hurry);
    }

    /// <summary>Builds the host. It calls <paramref name="cannotStart"/> if the node cannot open its disk.</summary>
    /// <exception cref="BadSettingsException">A file that the settings name is invalid.</exception>
    protected abstract WebApplication Build(Action<NodeStartProblem, string> cannotStart);

    /// <summary>Stops the parts of a host that started before its start failed.</summary>
    protected virtual Task StopFailedAsync(WebApplication app) => app.StopAsync(CancellationToken.None);

    /// <summary>Starts a service whose failure stops the node.</summary>
    protected async Task StartAsync(BackgroundService service)
    {
        await service.StartAsync(CancellationToken.None);
        FatalErrors.Watch(service.ExecuteTask!, Fail, ending: stop.Token);
    }

    protected virtual void NoteWait(string reason)
    {
        if (reason != _lastWait)
        {
            _lastWait = reason;
            LogWaiting(reason);
        }
    }

    private void Fail(Exception error)
    {
        SiloProcess.LogFailed(logger, error, settings.Node.Name);
        endWith(NodeStartProblem.Failed);
    }

    [LoggerMessage(1, LogLevel.Information,
        "Node {Node} of cluster {Cluster} runs; HTTP on {Address}, port {RestPort}")]
    private partial void LogRunning(string node, string cluster, string address, int restPort);

    [LoggerMessage(12, LogLevel.Information, "The start waits: {Reason}")]
    private partial void LogWaiting(string reason);
}
