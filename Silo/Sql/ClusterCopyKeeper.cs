using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Offline;
using TimeMachine.Grains.Sealing;
using TimeMachine.Silo.Links;

namespace TimeMachine.Silo.Sql;

/// <summary>Keeps the <see cref="ClusterCopy"/> on the node's disk current, whether or not the SQL database responds.
/// </summary>
internal sealed partial class ClusterCopyKeeper : BackgroundService
{
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(1);

    /// <summary>Until the first copy is written, the SQL database has the only plan.</summary>
    private static readonly TimeSpan EveryAtFirst = TimeSpan.FromMilliseconds(50);

    private readonly string _directory;
    private readonly string _identity;
    private readonly SqlState _state;
    private readonly IClusterMembershipService _membership;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private KeyUse _defaultKey;
    private byte[] _written = [];
    private bool _hasFailed;

    /// <summary>Passes the plan of the disk to the node, which then refuses an older one. The host creates its
    /// services before it starts the silo.</summary>
    public ClusterCopyKeeper(
        string directory,
        ClusterSecret secret,
        SqlState state,
        IClusterMembershipService membership,
        TimeProvider time,
        ILogger<ClusterCopyKeeper> logger)
    {
        (_directory, _identity, _state, _membership, _logger) = (directory, secret.Identity, state, membership, logger);
        _time = time;
        _defaultKey = new KeyUse(KeyUse.IdOf(secret.RouteKeys[^1]), Revision: 0, RouteCount: 0, Routes: []);
        if (ClusterCopy.IsUsed(directory) && ClusterCopy.Read(directory) is { } copy)
        {
            state.Note(copy.Plan);
            if (copy.DefaultKey.KeyId == _defaultKey.KeyId)
            {
                _defaultKey = copy.DefaultKey;
            }
        }
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        if (ExecuteTask is { IsCompleted: true })
        {
            Save();
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(EveryAtFirst, _time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            Save();
            if (_state.IsOpen && timer.Period != Every)
            {
                timer.Period = Every;
            }
        }
    }

    private void Save()
    {
        if (!_state.IsOpen || _state.Plan is not { } plan)
        {
            return;
        }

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
