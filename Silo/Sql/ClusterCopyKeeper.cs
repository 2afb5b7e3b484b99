using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Offline;
using TimeMachine.Grains.Sealing;

namespace TimeMachine.Silo.Sql;

/// <summary>Keeps the <see cref="ClusterCopy"/> on the node's disk current, whether or not the SQL database responds.
/// </summary>
internal sealed partial class ClusterCopyKeeper : BackgroundService
{
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(1);

    private readonly string _directory;
    private readonly string _identity;
    private readonly NodeUse _use;
    private readonly SqlState _state;
    private readonly IClusterMembershipService _membership;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private KeyUse _defaultKey;
    private byte[] _written = [];
    private bool _hasFailed;

    public ClusterCopyKeeper(
        string directory,
        string identity,
        KeyUse defaultKey,
        NodeUse use,
        SqlState state,
        IClusterMembershipService membership,
        TimeProvider time,
        ILogger<ClusterCopyKeeper> logger)
    {
        (_directory, _identity, _state, _membership, _logger) = (directory, identity, state, membership, logger);
        _use = use;
        _time = time;
        _defaultKey = defaultKey;
    }

    /// <summary>Adds the keeper. <paramref name="copy"/> is the copy that the disk has at the start.</summary>
    public static void AddTo(IServiceCollection services, NodeServiceOptions node, ClusterCopy? copy)
    {
        var unused = new KeyUse(KeyUse.IdOf(node.RouteKeys[^1]), Revision: 0, RouteCount: 0, Routes: []);
        var defaultKey = copy?.DefaultKey is { } stored && stored.KeyId == unused.KeyId ? stored : unused;
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<ClusterCopyKeeper>(
            provider, node.Node.DataDirectory, node.ClusterIdentity, defaultKey, node.Use));
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        if (ExecuteTask is { IsCompleted: true })
        {
            Save(_state.Plan!);
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // Until the first copy is written, the SQL database has the only plan.
        using var timer = new PeriodicTimer(Every, _time);
        ClusterPlan? saved = null;
        do
        {
            if (_use != NodeUse.Cluster && saved is not null && !_hasFailed)
            {
                timer.Period = Timeout.InfiniteTimeSpan;
                await _state.WaitForChangeAsync(saved, _defaultKey).WaitAsync(stoppingToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                stoppingToken.ThrowIfCancellationRequested();
                timer.Period = Every;
            }

            saved = _state.Plan!;
            Save(saved);
        }
        while (await timer.WaitForNextTickAsync(stoppingToken));
    }

    private void Save(ClusterPlan plan)
    {
        _defaultKey = _state.FindUseOfDefaultKey(_defaultKey);
        var encoded = new ClusterCopy(_identity, plan, _membership.CurrentSnapshot.Version.Value, _defaultKey).Encode();
        try
        {
            if (!encoded.AsSpan().SequenceEqual(_written))
            {
                ClusterCopy.Write(_directory, encoded);
                (_written, _hasFailed) = (encoded, false);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            if (!_hasFailed)
            {
                LogNotSaved(_logger, error.Message);
            }

            _hasFailed = true;
        }
    }

    [LoggerMessage(LogLevel.Warning, "The copy of the plan on the disk is out of date. The node tries again: {Reason}")]
    private static partial void LogNotSaved(ILogger logger, string reason);
}
