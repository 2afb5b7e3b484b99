using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Routes;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Placement;

namespace TimeMachine.Grains.Routing;

/// <summary>Sends commands to the leader of the system group, and reads this node's copy of the routes after proving
/// that it is current.</summary>
internal sealed partial class SystemGroupClient(
    NodeService service, IGrainFactory grains, TimeProvider time, ILogger<SystemGroupClient> log) : ISystemGroup
{
    private const int RetryMs = 50;
    private static readonly TimeSpan TableWait = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(8);

    /// <summary>The time limit for commands that wait for other nodes. A route's delete waits until all vnodes have
    /// agreed and no node can send to the route; a key's change waits until all nodes have applied it.</summary>
    private static readonly TimeSpan LongLimit = TimeSpan.FromSeconds(20);

    private readonly List<TaskCompletionSource<RouteTable?>> _readers = [];
    private bool _isProving;
    private NodeId _leader;
    private int _turn;

    public FeatureLevel Level => service.Level;

    /// <summary>Sends a command to the system group's leader, and repeats it with the same request id.</summary>
    /// <returns>The answer. Unavailable if the command had no effect, OutcomeUnknown if it may take effect. A refusal
    /// is returned only if no earlier attempt can still take effect.</returns>
    public async Task<JobAnswer> AskAsync(SystemCommand command)
    {
        var limit = command.Kind is SystemCommandKind.MarkRouteDeleting or SystemCommandKind.CreateKey
            or SystemCommandKind.DeleteKey ? LongLimit : Limit;
        var begun = time.GetTimestamp();
        var mayHaveEffect = false;
        while (time.GetElapsedTime(begun) < limit)
        {
            var target = Target();
            var (answer, hint) = await TryAsync(target, command, limit - time.GetElapsedTime(begun))
                .ConfigureAwait(false);
            if (IsFinal(answer.Code, command.Kind))
            {
                _leader = target;
                return answer.IsOk || !mayHaveEffect ? answer : new JobAnswer(ErrorCode.OutcomeUnknown);
            }

            mayHaveEffect |= answer.Code == ErrorCode.OutcomeUnknown;
            _leader = hint;
            await Task.Delay(TimeSpan.FromMilliseconds(RetryMs), time).ConfigureAwait(false);
        }

        return new JobAnswer(mayHaveEffect ? ErrorCode.OutcomeUnknown : ErrorCode.Unavailable);
    }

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

        _ = ProveAllAsync();
        return call.Task;
    }

    private async Task ProveAllAsync()
    {
        while (TryTakeReaders(out var readers))
        {
            RouteTable? routes = null;
            try
            {
                if (service.Host is { } host && await host.ConfirmRoutesAsync(TableWait).ConfigureAwait(false))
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

    private Task<T?[]> CountAsync<T>(Func<IRaftLogGrain, Task<T>> count)
    {
        var nodes = service.Plan?.Nodes.FindAll(static node => node.IsIn) ?? [];
        return Task.WhenAll(nodes.ConvertAll(node => CountAsync(new NodeId(node.Id), count)));
    }

    private async Task<T?> CountAsync<T>(NodeId target, Func<IRaftLogGrain, Task<T>> count)
    {
        if (service.NameOfActive(target) is not { } node)
        {
            return default;
        }

        try
        {
            return await count(grains.RaftLog(node)).ConfigureAwait(false);
        }
        catch (Exception error) when (Outages.IsOutage(error))
        {
            LogNotCounted(log, node, error);
            return default;
        }
    }

    private static bool IsFinal(ErrorCode code, SystemCommandKind kind) => code switch
    {
        ErrorCode.NotLeader or ErrorCode.Overloaded or ErrorCode.ProposalLost or ErrorCode.OutcomeUnknown => false,
        ErrorCode.Unavailable => kind == SystemCommandKind.MarkRouteDeleting,
        _ => true,
    };

    private NodeId Target()
    {
        if (_leader != NodeId.None)
        {
            return _leader;
        }

        // A node that is starting has no plan yet.
        if (service.Plan?.Nodes.FindAll(node => node.IsIn) is not { Count: > 0 } nodes)
        {
            return NodeId.None;
        }

        return new NodeId(nodes[(int)((uint)_turn++ % (uint)nodes.Count)].Id);
    }

    private async Task<(JobAnswer Answer, NodeId Leader)> TryAsync(NodeId target, SystemCommand command, TimeSpan wait)
    {
        if (service.NameOfActive(target) is not { } node)
        {
            return (new JobAnswer(ErrorCode.NotLeader), default);
        }

        try
        {
            var call = target == service.Self && service.Host is { } host
                ? host.CallSystemAsync(command)
                : CallFarAsync(node, command);
            var answer = await call.WaitAsync(wait, time).ConfigureAwait(false);
            return (answer.Answer, answer.Leader);
        }
        catch (NodeDownException)
        {
            return (new JobAnswer(ErrorCode.NotLeader), default);
        }
        catch (Exception error) when (Outages.IsOutage(error))
        {
            // The command may have arrived before the connection broke or the time limit passed.
            return (new JobAnswer(ErrorCode.OutcomeUnknown), default);
        }
    }

    [LoggerMessage(LogLevel.Debug, "The node could not confirm that its route table is current.")]
    private static partial void LogNotProven(ILogger logger, Exception error);

    [LoggerMessage(LogLevel.Debug, "{Node} did not respond to a request to count jobs.")]
    private static partial void LogNotCounted(ILogger logger, string node, Exception error);

    private async Task<CallAnswer> CallFarAsync(string node, SystemCommand command)
    {
        var bytes = new Immutable<byte[]>(SystemCommandCodec.Encode(command));
        var reply = await grains.RaftLog(node).CallSystemAsync(bytes).ConfigureAwait(false);
        return CallReply.Decode(reply.Value);
    }
}
