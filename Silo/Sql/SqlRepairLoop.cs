using System.Diagnostics.Metrics;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Offline;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Links;

namespace TimeMachine.Silo.Sql;

/// <summary>Compares the SQL database with the knowledge of a running node, and writes back what it has lost.</summary>
internal sealed partial class SqlRepairLoop : BackgroundService
{
    /// <summary>A new connection costs the server a process, so only one check in this many makes one.</summary>
    private const int ChecksPerAccessCheck = 5;

    private const string DiskFull = "the disk of its file is full";

    private static readonly TimeSpan Every = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan StopWaitMax = TimeSpan.FromMilliseconds(500);

    /// <summary>A frozen server causes no error for a long time. It counts as unusable once a check takes this long.
    /// </summary>
    private static readonly TimeSpan CheckMax = TimeSpan.FromSeconds(5);

    /// <summary>How long the cluster's health mentions a repair.</summary>
    private static readonly TimeSpan RepairShownFor = TimeSpan.FromMinutes(15);

    private readonly SqlCluster _cluster;
    private readonly NodeKnowledge _node;
    private readonly SqlState _state;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private (long At, string Warning)? _lastRepair;
    private SqliteReserve? _reserve;
    private volatile bool _isUsable = true;
    private volatile string? _obstacle;
    private long _checkBeganAt;
    private long _checkCount;
    private int _repairCount;

    public SqlRepairLoop(
        SqlCluster cluster, NodeKnowledge node, IMeterFactory meters, TimeProvider time, ILogger<SqlRepairLoop> logger)
    {
        (_cluster, _node, _state, _time, _logger) = (cluster, node, node.State, time, logger);
        var meter = meters.Create("TimeMachine");
        meter.CreateObservableGauge(
            "sql_usable",
            () => _isUsable ? 1 : 0,
            description: "1 if the SQL database responds and holds the cluster.");
        meter.CreateObservableCounter(
            "sql_repairs_total",
            () => Volatile.Read(ref _repairCount),
            description: "Times that the node has repaired an empty or older SQL database.");
    }

    public static void AddTo(IServiceCollection services, SiloSettings settings, SqlDatabase sql, ClusterSecret secret)
    {
        services.AddSingleton(provider =>
            ActivatorUtilities.CreateInstance<SqlCluster>(provider, sql, settings.Cluster.Id));
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<NodeKnowledge>(provider, secret));
        services.AddSingleton(provider =>
        {
            var loop = ActivatorUtilities.CreateInstance<SqlRepairLoop>(provider);
            loop._reserve = sql.CreateReserve(loop._logger);
            return loop;
        });
    }

    /// <summary>Returns why the database would prevent a start of this node; null if it would not.</summary>
    public string? FindObstacle() =>
        _obstacle ?? (Volatile.Read(ref _checkBeganAt) is not 0 and var at && _time.GetElapsedTime(at) > CheckMax
            ? "the SQL database does not respond"
            : null);

    /// <summary>The reserve must exist before the node accepts its first job.</summary>
    public override Task StartAsync(CancellationToken cancellationToken)
    {
        _reserve?.Refill();
        NoteUsable(lost: []);
        return base.StartAsync(cancellationToken);
    }

    /// <summary>Does not wait long: a statement to a frozen server ignores its cancellation for many seconds.</summary>
    public override Task StopAsync(CancellationToken cancellationToken) => Task.WhenAny(
        Task.Run(() => base.StopAsync(cancellationToken), CancellationToken.None),
        Task.Delay(StopWaitMax, _time, CancellationToken.None));

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Every, _time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            Volatile.Write(ref _checkBeganAt, _time.GetTimestamp());
            try
            {
                await CheckAsync(stoppingToken);
            }
            catch (Exception error) when (error is not OutOfMemoryException && !stoppingToken.IsCancellationRequested)
            {
                NoteError(error);
            }
            finally
            {
                Volatile.Write(ref _checkBeganAt, 0);
            }
        }
    }

    private void NoteError(Exception error)
    {
        if (_reserve is not null && SqlErrors.IsOfDisk(error))
        {
            _reserve.Refill();
            if (_reserve.IsDiskFull)
            {
                NoteUnusable(DiskFull, $". {_reserve.Shortage}", allowsStart: _reserve.AllowsStart);
                return;
            }
        }

        _state.IsForeign |= error is BadSettingsException;
        var reason = error is BadSettingsException
            ? "it belongs to another application"
            : "it cannot be read or written";

        // Only the message: the exception's data may hold the connection string.
        NoteUnusable(reason, $" ({error.GetBaseException().Message})");
    }

    private async Task CheckAsync(CancellationToken cancellation)
    {
        if (_node.Read() is not var (known, self))
        {
            return;
        }

        var found = await _cluster.TryReadAsync(cancellation);
        var repair = found is null ? null : SqlRepair.Decide(found, known, self);
        if (repair is null or { HasRows: true })
        {
            var result = await _cluster.TryRepairAsync(locked => SqlRepair.Decide(locked, known, self), cancellation);
            if (result is null)
            {
                NoteUnusable("it is being changed or restored");
                return;
            }

            (found, repair) = result.Value;
        }

        _state.IsForeign = repair.Refusal is not null;
        if (repair.Refusal is { } refusal)
        {
            NoteUnusable(refusal);
            return;
        }

        if ((repair.Plan ?? found!.Plan) is { } plan && PlanMerge.Covers(plan, known.Plan!))
        {
            _state.Note(plan);
        }

        if (!_isUsable || ++_checkCount % ChecksPerAccessCheck == 0)
        {
            await _cluster.CheckAccessAsync(cancellation);
        }

        if (_reserve is { IsDiskFull: true })
        {
            _reserve.Refill();
        }

        NoteUsable(repair.Lost);
        if (_state.Warning.Length == 0 && found!.Plan is { } stored)
        {
            _state.NoteHealthy(stored.Revision);
        }
    }

    /// <summary>The cluster's health needs no API key, so only the log gets the details.</summary>
    private void NoteUnusable(string reason, string details = "", bool allowsStart = false)
    {
        var warning = $"The SQL database cannot be used: {reason}.";
        if (_state.Warning != warning)
        {
            LogUnusable(_logger, reason + details);
        }

        (_isUsable, _state.Warning) = (false, warning);
        _obstacle = allowsStart ? null : $"the SQL database cannot be used: {reason}";
    }

    private void NoteUsable(IReadOnlyList<string> lost)
    {
        if (lost.Count > 0)
        {
            var parts = string.Join(", ", lost);
            Interlocked.Increment(ref _repairCount);
            _lastRepair = (_time.GetTimestamp(), $"The SQL database was empty or older, and was repaired: {parts}.");
            LogRepaired(_logger, parts);
        }
        else if (!_isUsable)
        {
            LogUsable(_logger);
        }

        _isUsable = true;
        _obstacle = null;
        if (_reserve is { IsDiskFull: true })
        {
            NoteDiskFull(_reserve);
            return;
        }

        _state.Warning = _lastRepair is var (at, warning) && _time.GetElapsedTime(at) < RepairShownFor ? warning : "";
    }

    /// <summary>SQLite may work for a while on the room that the reserve has given up.</summary>
    private void NoteDiskFull(SqliteReserve reserve)
    {
        const string Warning = $"The SQL database is short of room: {DiskFull}.";
        if (_state.Warning != Warning)
        {
            LogDiskFull(_logger, reserve.Shortage);
        }

        _state.Warning = Warning;
    }

    [LoggerMessage(LogLevel.Warning, "{Shortage}")]
    private static partial void LogDiskFull(ILogger logger, string shortage);

    [LoggerMessage(LogLevel.Warning, "The SQL database was empty or older. The node has written again: {Parts}.")]
    private static partial void LogRepaired(ILogger logger, string parts);

    [LoggerMessage(LogLevel.Warning, "The SQL database cannot be used. The node goes on without it: {Reason}")]
    private static partial void LogUnusable(ILogger logger, string reason);

    [LoggerMessage(LogLevel.Information, "The SQL database can be used again.")]
    private static partial void LogUsable(ILogger logger);
}
