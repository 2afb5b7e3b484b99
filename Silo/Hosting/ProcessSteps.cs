using System.Diagnostics.CodeAnalysis;
using System.Net;
using Microsoft.AspNetCore.Hosting.Server;
using TimeMachine.Api.Hosting;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Failures;
using TimeMachine.Grains.Lifecycle;
using TimeMachine.Grains.Offline;
using TimeMachine.Silo.Children;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Membership;
using TimeMachine.Silo.Sql;

namespace TimeMachine.Silo.Hosting;

/// <summary>Carries out the <see cref="NodeSteps"/> that belong to the process. Each method may rely on the steps that
/// its step needs. <paramref name="endWith"/> sets the exit status, and stops the node.</summary>
[SuppressMessage("Design", "CA1001", Justification = "Each step disposes of what it has opened.")]
internal sealed partial class ProcessSteps(
    SiloSettings settings,
    CancellationTokenSource stop,
    Action<NodeStartProblem> endWith,
    ILogger logger,
    TimeProvider time) : INodeProcess
{
    private const string WaitsForSql = "the node waits for the SQL database";
    private static readonly TimeSpan LookUpEvery = TimeSpan.FromSeconds(1);

    /// <summary>A slow request must leave the later steps time to finish the open jobs.</summary>
    private static readonly TimeSpan OpenRequestsMax = TimeSpan.FromSeconds(20);

    private StartingServer? _starting;
    private SqlDatabase? _sql;
    private SqlEntry? _entry;
    private WebApplication? _app;
    private Task _drain = Task.CompletedTask;
    private string? _lastWait;

    public IServiceProvider Services => _app!.Services;

    public bool HasJoined => _app is { Lifetime.ApplicationStarted.IsCancellationRequested: true };

    public async Task OpenPortAsync(CancellationToken token)
    {
        var listen = settings.Listen;
        listen.Address = await FindAddressAsync(nameof(listen.Address), listen.Address, token);
        _starting = new StartingServer(settings);
        await _starting.OpenAsync(token);
        listen.SiloAddress = await FindAddressAsync(nameof(listen.SiloAddress), listen.SiloAddress, token);
    }

    public async Task ClosePortAsync()
    {
        await using var starting = _starting;
        await _drain.WaitAsync(CancellationToken.None);
    }

    public void NoteSqlWait() => _starting?.Reason = WaitsForSql;

    public async Task PrepareSqlAsync(CancellationToken token)
    {
        _sql ??= new SqlDatabase(settings.Sql);
        NoteSqlWait();
        _sql.CreateReserve(logger)?.MakeRoom();
        var secret = await new SqlStart(settings, _sql, logger, time).PrepareAsync(NoteWait, token);
        var generation = await new SqlGenerations(_sql, settings.Cluster.Id)
            .TakeAsync(SiloAddress.AllocateNewGeneration(), token);
        _entry = new SqlEntry(_sql, secret, generation);
    }

    /// <summary>Returns a message if a full disk has caused an error of SQLite, which does not always say so.</summary>
    public string? FindFullDisk(Exception error)
    {
        if (_sql is null || !SqlDatabase.Causes(error).Any(SqlDatabase.IsOfDisk)
            || _sql.CreateReserve(logger) is not { } reserve)
        {
            return null;
        }

        reserve.Refill();
        return reserve.IsDiskFull ? reserve.Shortage : null;
    }

    // A host that failed to start cannot be started again, so each try builds a new one.
    public Task BuildServicesAsync()
    {
        _app = SiloHost.Build(settings, _entry!, (problem, _) => endWith(problem), time);
        ServiceFailures.Watch(Services, Fail);
        Services.GetRequiredService<PortHandover>().From = _starting;
        return Task.CompletedTask;
    }

    public async Task DisposeServicesAsync()
    {
        if (Interlocked.Exchange(ref _app, null) is { } app)
        {
            await app.DisposeAsync();
        }
    }

    public async Task CheckMembersAsync(CancellationToken token)
    {
        var self = new JoiningNode(
            settings.Node.Name,
            new IPEndPoint(IPAddress.Parse(settings.Listen.SiloAddress), settings.Listen.SiloPort),
            NodeDirectory.IsAbandoned(settings.Node.DataDirectory));
        var gate = new JoinGate(Services.GetRequiredService<IMembershipTable>(), SiloPort.ProbeAsync, time, logger);

        // If no other node runs, the jobs are waiting for this one, and compiling would only delay them.
        if (await gate.WaitAsync(self, NoteWait, token))
        {
            _starting!.Reason = "the node compiles its code";
            NodeCode.CompileForLeader(token);
        }
    }

    public async Task JoinAsync(CancellationToken token)
    {
        var app = _app!;
        _starting!.Reason = "the node joins the cluster, for which it needs a response from each member";
        await app.StartAsync(token);

        // The host may ask for a stop too, for example at SIGQUIT.
        app.Lifetime.ApplicationStopping.Register(stop.Cancel);
        _drain = _starting.DrainAsync(time, app.Lifetime.ApplicationStopping);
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
            await FailedHost.StopAsync(app, logger);
        }
    }

    public Task StartSqlRepairAsync() => StartAsync(Services.GetRequiredService<SqlRepairLoop>());

    public Task StopSqlRepairAsync(CancellationToken hurry) =>
        Services.GetRequiredService<SqlRepairLoop>().StopAsync(hurry);

    public Task AnnounceRestAsync()
    {
        LogRunning(settings.Node.Name, settings.Cluster.Id, settings.Listen.Address, settings.Listen.RestPort);
        if (settings.Use != NodeUse.Cluster)
        {
            ParentProcess.ReportListening();
        }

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

    /// <summary>Starts a service whose failure stops the node.</summary>
    private async Task StartAsync(BackgroundService service)
    {
        await service.StartAsync(CancellationToken.None);
        FatalErrors.Watch(service.ExecuteTask!, Fail, ending: stop.Token);
    }

    private void Fail(Exception error)
    {
        SiloProcess.LogFailed(logger, error, settings.Node.Name);
        endWith(NodeStartProblem.Failed);
    }

    private async Task<string> FindAddressAsync(string key, string value, CancellationToken token)
    {
        IPAddress? found;
        while ((found = await OwnAddress.OfThisMachine.FindAsync(key, value, token)) is null)
        {
            NoteWait($"this machine has no address for {ListenSettings.Section}:{key} '{value}'");
            await Task.Delay(LookUpEvery, time, token);
        }

        return found.ToString();
    }

    private void NoteWait(string reason)
    {
        _starting?.Reason = reason;
        if (reason != _lastWait)
        {
            _lastWait = reason;
            LogWaiting(reason);
        }
    }

    [LoggerMessage(1, LogLevel.Information,
        "Node {Node} of cluster {Cluster} runs; HTTP on {Address}, port {RestPort}")]
    private partial void LogRunning(string node, string cluster, string address, int restPort);

    [LoggerMessage(12, LogLevel.Information, "The start waits: {Reason}")]
    private partial void LogWaiting(string reason);
}
