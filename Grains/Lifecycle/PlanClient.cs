using Microsoft.Extensions.Logging;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Replication;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Hosting;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>This node's calls to the plan, which is in the SQL database. A starting node waits for the database; a
/// running node does not need it.</summary>
internal sealed partial class PlanClient(
    NodeServiceOptions options,
    LocalNode local,
    SqlState sql,
    Readiness readiness,
    IGrainFactory grains,
    TimeProvider time,
    ILogger<PlanClient> log)
{
    /// <summary>The pause before a starting node asks again.</summary>
    public static readonly TimeSpan Retry = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan StartingWait = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RunningWait = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LevelWait = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LevelRetry = TimeSpan.FromSeconds(10);
    private bool _isAway;
    private long _levelToldAt;

    private IPlanGrain Plan => grains.GetGrain<IPlanGrain>(0);

    /// <summary>Enters the node into the plan, and returns the plan.</summary>
    /// <exception cref="VersionTooOldException">This version cannot read the cluster's feature level.</exception>
    public async Task<ClusterPlan> RegisterAsync(CancellationToken token)
    {
        var levelMax = local.LevelMax;
        var plan = await UntilAnsweredAsync(
            async () =>
            {
                // Without a plan, the grain would make this node the founder of a new cluster.
                if (sql.Plan is not null)
                {
                    await ReadCurrentAsync();
                }

                return await EnterAsync();
            },
            token);
        return plan.Level <= levelMax.Value
            ? plan
            : throw new VersionTooOldException(new FeatureLevel((ushort)plan.Level), levelMax);
    }

    /// <summary>Raises the plan to <see cref="FeatureLevel.Floor"/>, and returns it.</summary>
    public Task<ClusterPlan> RaiseToFloorAsync(CancellationToken token) => UntilAnsweredAsync(
        async () =>
        {
            await Plan.RaiseLevelAsync(FeatureLevel.Floor.Value);
            return await EnterAsync();
        },
        token);

    /// <summary>Waits until the groups of a new cluster are on this disk, and only then lets other nodes join. If the
    /// disk is lost earlier, no data is lost.</summary>
    public async Task<ClusterPlan> ConfirmFormedAsync(NodeHost host, CancellationToken token)
    {
        await host.WaitUntilFormedAsync().WaitAsync(token);
        return await UntilAnsweredAsync(() => Plan.ConfirmFormedAsync(local.Name), token);
    }

    /// <summary>Reads the plan, and passes it on if it is newer than the node's copy.</summary>
    public async Task RefreshAsync(Action<ClusterPlan> adopt, CancellationToken token)
    {
        try
        {
            var plan = await ReadCurrentAsync().WaitAsync(RunningWait, time, token);
            if (plan is not null && plan.Revision > local.Plan!.Revision)
            {
                adopt(plan);
            }

            NoteOutage(null);
        }
        catch (Exception error) when (error is not OutOfMemoryException && !token.IsCancellationRequested)
        {
            NoteOutage(error);
        }
    }

    /// <summary>Stores the disk's mark in the plan. If the SQL database is down, the plan keeps the previous mark,
    /// which is still valid.</summary>
    public async Task NoteDiskAsync(NodeHost host, CancellationToken token)
    {
        var mark = (await host.ReadStateAsync()).Mark;
        if (mark.Tag == 0)
        {
            return;
        }

        try
        {
            await Plan.NoteDiskAsync(local.Name, mark.Tag, mark.Batch).WaitAsync(RunningWait, time, token);
        }
        catch (DiskFullException)
        {
            LogDiskFull(options.Node.DataDirectory);
        }
        catch (Exception error) when (error is not OutOfMemoryException && !token.IsCancellationRequested)
        {
            LogDiskNotNoted(error.Message);
        }
    }

    /// <summary>Stores the cluster's level in the plan, so that a node that cannot read the level notices it before it
    /// opens its disk. If the SQL database is down, a later call tries again.</summary>
    public async Task TellLevelAsync()
    {
        // A plan with a level tells all nodes that the first start is over.
        if (local.FirstStartWait.Length > 0)
        {
            return;
        }

        var level = local.Level.Value;
        if (level <= local.Plan!.Level || (_levelToldAt != 0 && time.GetElapsedTime(_levelToldAt) < LevelRetry))
        {
            return;
        }

        _levelToldAt = time.GetTimestamp();
        try
        {
            await Plan.RaiseLevelAsync(level).WaitAsync(LevelWait, time);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            LogLevelNotTold(level, error.Message);
        }
    }

    private Task<ClusterPlan> EnterAsync()
    {
        var node = options.Node;
        return Plan.RegisterAsync(
            local.Name, node.VNodes, node.Replicas, node.JoinsByItself, local.LevelMax.Value, node.Zone);
    }

    /// <exception cref="IOException">The plan is older than the one that this node knows.</exception>
    private async Task<ClusterPlan?> ReadCurrentAsync()
    {
        var known = sql.Plan;
        var plan = await Plan.ReadAsync();
        if (sql.Accepts(plan, known))
        {
            return plan;
        }

        // A repair writes to the database directly, and the grain reads it only when it is activated.
        await PlanReload.RequestAsync(Plan);
        throw new IOException(SqlState.StalePlan);
    }

    /// <summary>Logs only the start and the end of an outage: the SQL database may be down for hours.</summary>
    /// <param name="error">Why the plan cannot be read; null if it can.</param>
    private void NoteOutage(Exception? error)
    {
        if (error is not null && !_isAway)
        {
            LogPlanAway(error.Message);
        }
        else if (error is null && _isAway)
        {
            LogPlanBack();
        }

        _isAway = error is not null;
    }

    /// <exception cref="DiskFullException">A local node cannot store a change that its start needs.</exception>
    private async Task<ClusterPlan> UntilAnsweredAsync(Func<Task<ClusterPlan>> ask, CancellationToken token)
    {
        while (true)
        {
            try
            {
                var answer = await ask().WaitAsync(StartingWait, time, token);
                NoteOutage(null);
                return answer;
            }
            catch (Exception error) when (error is not (OutOfMemoryException or DiskFullException)
                && !token.IsCancellationRequested)
            {
                readiness.Note($"the cluster's plan cannot be read: {error.Message}");
                NoteOutage(error);
                await Task.Delay(Retry, time, token);
            }
        }
    }

    [LoggerMessage(LogLevel.Warning, "The cluster's plan cannot be read. The node uses its last copy: {Reason}")]
    private partial void LogPlanAway(string reason);

    [LoggerMessage(LogLevel.Information, "The cluster's plan can be read again.")]
    private partial void LogPlanBack();

    [LoggerMessage(LogLevel.Warning, "The disk of '{Directory}' is full. Free some space on it.")]
    private partial void LogDiskFull(string directory);

    [LoggerMessage(LogLevel.Debug, "The position of this node's log could not be saved in the plan: {Reason}")]
    private partial void LogDiskNotNoted(string reason);

    [LoggerMessage(LogLevel.Information, "The plan does not have feature level {Level} yet: {Reason}")]
    private partial void LogLevelNotTold(int level, string reason);
}
