using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Connections;
using TimeMachine.Api.Connections;
using TimeMachine.Api.Hosting;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Failures;
using TimeMachine.Grains.Lifecycle;
using TimeMachine.Grains.Memory;
using TimeMachine.Grains.Offline;
using TimeMachine.Silo.Children;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Membership;
using TimeMachine.Silo.Sql;

namespace TimeMachine.Silo.Hosting;

/// <summary>Runs a node's process. The start is retried while the SQL database is unavailable. Any other failure ends
/// the process, with an exit status from which a supervisor can decide whether to restart it.</summary>
internal sealed partial class SiloProcess(SiloSettings settings, ILogger logger, TimeProvider time)
{
    /// <summary>The node was stopped on request.</summary>
    public const int Stopped = 0;

    /// <summary>An error ended the node; a restart may help.</summary>
    public const int Failed = 1;

    /// <summary>A restart does not help until the settings are changed.</summary>
    public const int BadConfiguration = 2;

    /// <summary>A restart does not help until an operator decides what to do with the disk or the plan.</summary>
    public const int NeedsDecision = 3;

    /// <summary>Another process uses the node's name or directories; a restart helps once it has ended.</summary>
    public const int InUse = 4;

    /// <summary>The disk is too full to start; a restart helps once there is room.</summary>
    public const int StorageFull = 5;

    private const string WaitsForSql = "the node waits for the SQL database";

    private static readonly TimeSpan BackoffMin = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan BackoffMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LookUpEvery = TimeSpan.FromSeconds(1);

    /// <summary>How long a node whose disk is closed tries to remove itself from the list of members.</summary>
    private static readonly TimeSpan LeaveMax = TimeSpan.FromSeconds(3);

    private volatile int _status = Stopped;
    private volatile NodeClosing? _closing;
    private string? _lastWait;

    /// <summary>Runs the node until SIGTERM, SIGINT or its parent's request, and returns the exit status.</summary>
    public async Task<int> RunAsync(ParentProcess? parent)
    {
        using var stop = new CancellationTokenSource();
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Ask);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Ask);
        using var request = parent?.StopRequest.Register(stop.Cancel);
        using var failures = new ProcessFailures(FatalErrors.End);
        PrivateFiles.Begin();
        return CheckMachine() ?? (TryAddFirstKey() ? await RunUntilClosedAsync(stop) : Failed);

        void Ask(PosixSignalContext context)
        {
            context.Cancel = true;
            if (settings.Use == NodeUse.Cluster)
            {
                stop.Cancel();
            }
            else
            {
                ParentProcess.ReportSignal();
            }
        }
    }

    /// <summary>Without the SQL database, Orleans would try to leave the cluster for minutes, and ignores cancellation.
    /// So this abandons the host, and the process must end.</summary>
    private async Task<int> RunUntilClosedAsync(CancellationTokenSource stop)
    {
        var run = Task.Run(() => RunAsync(stop));
        if (await Task.WhenAny(run, WaitUntilOverdueAsync(stop.Token)) == run)
        {
            return await run;
        }

        LogNotLeft(LeaveMax.TotalSeconds);
        LogStopped(settings.Node.Name, _status);
        return _status;
    }

    private async Task WaitUntilOverdueAsync(CancellationToken stop)
    {
        await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await (_closing?.WaitAsync() ?? Task.CompletedTask);
        await Task.Delay(LeaveMax, time, CancellationToken.None);
    }

    /// <returns>The exit status if the node must not start.</returns>
    private int? CheckMachine()
    {
        try
        {
            var refusal = WritableDirectories.FindProblem(settings.Node)
                ?? settings.Memory.Refuse(hasData: settings.StoredReplicaCount > 0)
                ?? (ProcessDescriptors.Limit is { } limit ? DescriptorNeed.Of(settings).Refuse(limit) : null);
            if (refusal is not null)
            {
                LogBadSettings(refusal);
                return BadConfiguration;
            }

            LimitHeap(settings.Memory);
            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            LogUnreadable(error.Message);
            return Failed;
        }
    }

    private void LimitHeap(MemoryBudget memory)
    {
        if (!memory.Limit.IsBinding)
        {
            return;
        }

        if (memory.ExcessMib > 0)
        {
            LogMemoryExceeded(memory.ExcessMib, memory.Limit.Mib);
            return;
        }

        MemoryLimit.LimitHeap(memory.HeapBytes);
    }

    private bool TryAddFirstKey()
    {
        try
        {
            if (FirstKey.AddTo(settings) is { } file)
            {
                LogFirstKey(file);
            }

            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            LogNoFirstKey(error.Message);
            return false;
        }
    }

    /// <summary>Retries <paramref name="start"/> with backoff while the SQL database is unavailable. After each
    /// failure, <paramref name="onAway"/> receives the number of the try, the next pause, and the error.</summary>
    public static async Task<T> StartAsync<T>(
        Func<CancellationToken, Task<T>> start,
        TimeProvider time,
        Action<int, TimeSpan, Exception> onAway,
        CancellationToken cancellation)
    {
        var pause = BackoffMin;
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await start(cancellation);
            }
            catch (Exception error) when (SqlDatabase.IsAway(error) && !SqlDatabase.IsMisconfigured(error))
            {
                onAway(attempt, pause, error);
            }

            await Task.Delay(pause, time, cancellation);
            pause = TimeSpan.FromTicks(Math.Min(pause.Ticks * 2, BackoffMax.Ticks));
        }
    }

    public static int StatusOf(NodeStartProblem problem) => problem switch
    {
        NodeStartProblem.Failed => Failed,
        NodeStartProblem.InUse => InUse,
        NodeStartProblem.NeedsDecision => NeedsDecision,
        NodeStartProblem.StorageFull => StorageFull,
        _ => throw new ArgumentOutOfRangeException(nameof(problem), problem, "not a problem that is known"),
    };

    /// <summary>Runs the node until <paramref name="stop"/> is canceled, and returns the exit status. The node cancels
    /// it too if it cannot start.</summary>
    public async Task<int> RunAsync(CancellationTokenSource stop)
    {
        try
        {
            await using var starting = await CreateStartingServerAsync(stop.Token);
            await starting.OpenAsync(stop.Token);
            await using var app = await StartNodeAsync(starting, EndWith, stop.Token);
            LogRunning(settings.Node.Name, settings.Cluster.Id, settings.Listen.Address, settings.Listen.RestPort);
            if (settings.Use != NodeUse.Cluster)
            {
                ParentProcess.ReportListening();
            }

            PlainHttp.WarnIfOpen(logger, settings.Api, [settings.RestUrl]);
            var drain = starting.DrainAsync(time, app.Lifetime.ApplicationStopping);
            await Task.WhenAll(drain, app.WaitForShutdownAsync(stop.Token));
        }
        catch (Exception error) when (stop.IsCancellationRequested
            && error is OperationCanceledException or OrleansLifecycleCanceledException)
        {
            LogGivenUp(settings.Node.Name);
        }
        catch (BadSettingsException found)
        {
            LogBadSettings(found.Message);
            return BadConfiguration;
        }
        catch (SqlMismatchException mismatch)
        {
            LogMismatch(mismatch.Message);
            return NeedsDecision;
        }
        catch (Exception error) when (SqlDatabase.IsMisconfigured(error))
        {
            LogMisconfigured(SqlSettings.Section + ":" + nameof(SqlSettings.ConnectionString), error.Message);
            return BadConfiguration;
        }
        catch (Exception error) when (IsPortInUse(error))
        {
            var listen = settings.Listen;
            LogPortInUse(listen.SiloPort, listen.GatewayPort, listen.RestPort, error.Message);
            return Failed;
        }
        catch (Exception error)
        {
            // If the node could not start, keep that status: it is more specific than a failed shutdown.
            LogFailed(error, settings.Node.Name);
            return _status == Stopped ? Failed : _status;
        }

        LogStopped(settings.Node.Name, _status);
        return _status;

        void EndWith(NodeStartProblem problem, string reason)
        {
            _status = StatusOf(problem);
            stop.Cancel();
        }
    }

    private async Task<StartingServer> CreateStartingServerAsync(CancellationToken cancellation)
    {
        var listen = settings.Listen;
        listen.Address = await FindAddressAsync(nameof(listen.Address), listen.Address, starting: null, cancellation);
        return new StartingServer(settings);
    }

    private async Task<WebApplication> StartNodeAsync(
        StartingServer starting, Action<NodeStartProblem, string> cannotStart, CancellationToken cancellation)
    {
        var listen = settings.Listen;
        listen.SiloAddress =
            await FindAddressAsync(nameof(listen.SiloAddress), listen.SiloAddress, starting, cancellation);
        var sql = new SqlDatabase(settings.Sql);
        starting.Reason = WaitsForSql;
        return await StartAsync(JoinAsync, time, OnAway, cancellation);

        Task<WebApplication> JoinAsync(CancellationToken token) =>
            SteppedJoin.RunAsync(() => StartOnceAsync(sql, starting, cannotStart, token), time, logger);

        // Log only the message: the exception's data may hold the connection string.
        void OnAway(int attempt, TimeSpan pause, Exception error)
        {
            starting.Reason = WaitsForSql;
            LogSqlAway(attempt, pause.TotalSeconds, error.GetBaseException().Message);
        }
    }

    private async Task<string> FindAddressAsync(
        string key, string value, StartingServer? starting, CancellationToken cancellation)
    {
        IPAddress? found;
        while ((found = await OwnAddress.OfThisMachine.FindAsync(key, value, cancellation)) is null)
        {
            NoteWait(starting, $"this machine has no address for {ListenSettings.Section}:{key} '{value}'");
            await Task.Delay(LookUpEvery, time, cancellation);
        }

        return found.ToString();
    }

    private void NoteWait(StartingServer? starting, string reason)
    {
        starting?.Reason = reason;
        if (reason != _lastWait)
        {
            _lastWait = reason;
            LogWaiting(reason);
        }
    }

    // A host that failed to start cannot be started again, so each try builds a new one.
    private async Task<WebApplication> StartOnceAsync(
        SqlDatabase sql,
        StartingServer starting,
        Action<NodeStartProblem, string> cannotStart,
        CancellationToken cancellation)
    {
        var secret = await new SqlStart(settings, sql, logger, time)
            .PrepareAsync(reason => NoteWait(starting, reason), cancellation);
        var generation = await new SqlGenerations(sql, settings.Cluster.Id)
            .TakeAsync(SiloAddress.AllocateNewGeneration(), cancellation);
        var app = SiloHost.Build(settings, new SqlEntry(sql, secret, generation), cannotStart, time);
        try
        {
            ServiceFailures.Watch(app.Services, error =>
            {
                LogFailed(error, settings.Node.Name);
                cannotStart(NodeStartProblem.Failed, error.Message);
            });
            _closing = app.Services.GetRequiredService<NodeClosing>();
            app.Services.GetRequiredService<PortHandover>().From = starting;
            await PrepareJoinAsync(app.Services.GetRequiredService<IMembershipTable>(), starting, cancellation);
            starting.Reason = "the node joins the cluster, for which it needs a response from each member";
            await app.StartAsync(cancellation);
            return app;
        }
        catch (Exception)
        {
            await FailedHost.EndAsync(app, logger);
            throw;
        }
    }

    private async Task PrepareJoinAsync(IMembershipTable table, StartingServer starting, CancellationToken cancellation)
    {
        var self = new JoiningNode(
            settings.Node.Name,
            new IPEndPoint(IPAddress.Parse(settings.Listen.SiloAddress), settings.Listen.SiloPort),
            NodeDirectory.IsAbandoned(settings.Node.DataDirectory));
        var gate = new JoinGate(table, SiloPort.ProbeAsync, time, logger);

        // If no other node runs, the jobs are waiting for this one, and compiling would only delay them.
        if (await gate.WaitAsync(self, reason => NoteWait(starting, reason), cancellation))
        {
            starting.Reason = "the node compiles its code";
            LeaderCode.Compile(cancellation);
        }
    }

    private static bool IsPortInUse(Exception error) => SqlDatabase.Causes(error).Any(cause =>
        cause is AddressInUseException or SocketException { SocketErrorCode: SocketError.AddressAlreadyInUse });
}
