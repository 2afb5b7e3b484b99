using System.Diagnostics.Metrics;
using TimeMachine.Grains.Cluster;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Links;

namespace TimeMachine.Silo.Sql;

/// <summary>Compares the SQL database with the knowledge of a running node, and writes back what it has lost.</summary>
internal sealed partial class SqlRepairLoop : BackgroundService
{
    /// <summary>After this many consecutive failed checks, a local node replaces its file.</summary>
    private const int LocalFailuresMax = 3;

    private static readonly TimeSpan Every = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan StopWaitMax = TimeSpan.FromMilliseconds(500);

    /// <summary>How long the cluster's health mentions a repair.</summary>
    private static readonly TimeSpan RepairShownFor = TimeSpan.FromMinutes(15);

    private readonly SqlCluster _cluster;
    private readonly NodeKnowledge _node;
    private readonly SqlState _state;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private (long At, string Warning)? _lastRepair;
    private LocalSqlFile? _localFile;
    private volatile bool _isUsable = true;
    private int _repairCount;
    private int _failureCount;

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
            loop._localFile = LocalSqlFile.Of(settings, sql, loop._logger, loop._time);
            return loop;
        });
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
            try
            {
                await CheckAsync(stoppingToken);
            }
            catch (Exception error) when (error is not OutOfMemoryException && !stoppingToken.IsCancellationRequested)
            {
                _state.IsForeign |= error is BadSettingsException;
                var reason = error is BadSettingsException
                    ? "it belongs to another application"
                    : "it cannot be read or written";

                // Only the message: the exception's data may hold the connection string.
                NoteUnusable(reason, $" ({error.GetBaseException().Message})");
                if (SqlDatabase.IsOfDisk(error))
                {
                    continue;
                }
            }

            ReplaceUnusableFile();
        }
    }

    private void ReplaceUnusableFile()
    {
        _failureCount = _isUsable ? 0 : _failureCount + 1;
        if (_localFile is null || _failureCount < LocalFailuresMax)
        {
            return;
        }

        _failureCount = 0;
        try
        {
            _localFile.SetAside(_state.Warning);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            LogUnusable(_logger, error.Message);
        }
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

        NoteUsable(repair.Lost);
        if (_state.Warning.Length == 0 && found!.Plan is { } stored)
        {
            _state.NoteHealthy(stored.Revision);
        }
    }

    /// <summary>The cluster's health needs no API key, so only the log gets the details.</summary>
    private void NoteUnusable(string reason, string details = "")
    {
        var warning = $"The SQL database cannot be used: {reason}.";
        if (_state.Warning != warning)
        {
            LogUnusable(_logger, reason + details);
        }

        (_isUsable, _state.Warning) = (false, warning);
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
        _state.Warning = _lastRepair is var (at, warning) && _time.GetElapsedTime(at) < RepairShownFor ? warning : "";
    }

    [LoggerMessage(LogLevel.Warning, "The SQL database was empty or older. The node has written again: {Parts}.")]
    private static partial void LogRepaired(ILogger logger, string parts);

    [LoggerMessage(LogLevel.Warning, "The SQL database cannot be used. The node goes on without it: {Reason}")]
    private static partial void LogUnusable(ILogger logger, string reason);

    [LoggerMessage(LogLevel.Information, "The SQL database can be used again.")]
    private static partial void LogUsable(ILogger logger);
}
