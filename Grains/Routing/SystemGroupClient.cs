using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Loop;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Failures;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Routing;

/// <summary>Sends commands to the leader of the system group, and reads this node's copy of the routes after proving
/// that it is current.</summary>
internal sealed partial class SystemGroupClient(
    LocalNode local, LocalRouter router, IGrainFactory grains, ILogger<SystemGroupClient> log) : ISystemGroup
{
    private static readonly TimeSpan TableWait = TimeSpan.FromMilliseconds(RouteProof.WaitMsMax);

    /// <summary>The node's thread enforces <see cref="TableWait"/>. This limit holds if that thread hangs.</summary>
    private static readonly TimeSpan ProofMax = TableWait + TimeSpan.FromSeconds(5);

    private readonly List<TaskCompletionSource<RouteTable?>> _readers = [];
    private bool _isProving;

    public FeatureLevel Level => local.Level;

    public string FirstStartWait => local.FirstStartWait;

    /// <inheritdoc cref="JobRouter.AskAsync(GroupId, GroupCall)"/>
    public Task<JobAnswer> AskAsync(SystemCommand command) =>
        router.AskWhenOpenAsync(GroupId.System, new SystemCall(command));

    /// <summary>Returns this node's copy of the routes. It contains every change that was acknowledged before this
    /// call; null if this cannot be proven in time. Calls that arrive during a proof share the next one.</summary>
    public Task<RouteTable?> RoutesAsync()
    {
        var call = new TaskCompletionSource<RouteTable?>(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_readers)
        {
            _readers.Add(call);
            if (_isProving)
            {
                return call.Task;
            }

            _isProving = true;
        }

        ProveAllAsync().EndProcessOnFailure();
        return call.Task;
    }

    private async Task ProveAllAsync()
    {
        while (TryTakeReaders(out var readers))
        {
            RouteTable? routes = null;
            try
            {
                if (local.Host is { } host
                    && await host.ConfirmRoutesAsync(TableWait).WaitAsync(ProofMax).ConfigureAwait(false))
                {
                    routes = host.Routes;
                }
            }
            catch (Exception error) when (Outages.IsOutage(error))
            {
                LogNotProven(log, error);
            }
            catch (Exception defect) when (defect is not OutOfMemoryException)
            {
                readers.ForEach(reader => reader.SetException(defect));
                continue;
            }

            readers.ForEach(reader => reader.SetResult(routes));
        }
    }

    private bool TryTakeReaders(out List<TaskCompletionSource<RouteTable?>> readers)
    {
        lock (_readers)
        {
            readers = [.. _readers];
            _readers.Clear();
            _isProving = readers.Count > 0;
            return _isProving;
        }
    }

    /// <summary>Counts a route's unfinished jobs on the leaders of the vnodes. Nodes that do not respond are counted as
    /// zero.</summary>
    public async Task<long> UnfinishedAsync(RouteKey route)
    {
        var key = new Immutable<byte[]>(route.Bytes.ToArray());
        return (await CountAsync(node => node.CountUnfinishedAsync(key)).ConfigureAwait(false)).Sum();
    }

    /// <summary>Counts a database's stored jobs and bytes on the leaders of the vnodes. Nodes that do not respond are
    /// counted as zero.</summary>
    public async Task<DatabaseUse> UseAsync(string database)
    {
        var name = new Immutable<byte[]>(System.Text.Encoding.UTF8.GetBytes(database));
        var counts = await CountAsync(node => node.CountDatabaseAsync(name)).ConfigureAwait(false);
        return new DatabaseUse(counts.Sum(count => count?[0] ?? 0), counts.Sum(count => count?[1] ?? 0));
    }

    private Task<T?[]> CountAsync<T>(Func<INodeGrain, Task<T>> count)
    {
        var nodes = local.Plan?.Nodes.FindAll(static node => node.IsIn) ?? [];
        return Task.WhenAll(nodes.ConvertAll(node => CountAsync(new NodeId(node.Id), count)));
    }

    private async Task<T?> CountAsync<T>(NodeId target, Func<INodeGrain, Task<T>> count)
    {
        if (local.NameOfActive(target) is not { } node)
        {
            return default;
        }

        try
        {
            return await count(grains.Node(node)).WaitAsync(NodeGrainExtensions.CallMax).ConfigureAwait(false);
        }
        catch (Exception error) when (Outages.IsOutage(error))
        {
            LogNotCounted(log, node, error);
            return default;
        }
    }

    [LoggerMessage(LogLevel.Debug, "The node could not confirm that its route table is current.")]
    private static partial void LogNotProven(ILogger logger, Exception error);

    [LoggerMessage(LogLevel.Debug, "{Node} did not respond to a request to count jobs.")]
    private static partial void LogNotCounted(ILogger logger, string node, Exception error);
}
