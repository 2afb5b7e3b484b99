using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Node;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Routing;

/// <summary>Reaches the leader of each vnode, on this node or on another one.</summary>
internal sealed partial class RoutedVNodes(
    NodeService service, IGrainFactory grains, TimeProvider time, ILogger<RoutedVNodes> log) : IVNodes
{
    private const int TriesMax = 12;
    private const int RetryMs = 100;

    private delegate Task<CallAnswer> LocalCall(NodeHost host);

    private delegate Task<Immutable<byte[]>> RemoteCall(IVnodeGrain grain);

    public int Count => service.Router?.VNodeCount ?? 0;

    public FeatureLevel Level => service.Level;

    public Task<JobAnswer> AskAsync(JobRequest request) => service.Router!.AskAsync(request);

    public bool MayBegin(string database, int count, long bytes, out int retryAfterMs) =>
        service.Router!.MayBegin(database, count, bytes, out retryAfterMs);

    public Task<JobAnswer[]> AskAllAsync(IReadOnlyList<JobRequest> requests) => service.Router!.AskAllAsync(requests);

    public Task<JobAnswer> ListAsync(VNodeId vnode, JobListRequest request) => AskLeaderAsync(
        vnode, host => host.ListAsync(GroupId.Of(vnode), request), grain => grain.ListAsync(Encode(request.Write)));

    public Task<JobAnswer> QueryAsync(VNodeId vnode, VNodeQuery query) => AskLeaderAsync(
        vnode, host => host.QueryAsync(GroupId.Of(vnode), query), grain => grain.QueryAsync(Encode(query.Write)));

    private static Immutable<byte[]> Encode(Action<ByteWriter> write)
    {
        var writer = new ByteWriter();
        write(writer);
        return new Immutable<byte[]>(writer.Written.ToArray());
    }

    /// <summary>Sends a request that may be repeated until it finds the leader.</summary>
    private async Task<JobAnswer> AskLeaderAsync(VNodeId vnode, LocalCall local, RemoteCall remote)
    {
        var answer = new JobAnswer(ErrorCode.Unavailable);
        for (var tries = 0; tries < TriesMax; tries++)
        {
            var node = service.Router!.LeaderOf(vnode);
            var call = await TryAsync(node, vnode, local, remote).ConfigureAwait(false);
            answer = call.Answer;
            var isRetried = answer.Code is ErrorCode.NotLeader or ErrorCode.Overloaded or ErrorCode.Unavailable
                or ErrorCode.ProposalLost or ErrorCode.OutcomeUnknown;
            var leads = answer.Code is not (ErrorCode.NotLeader or ErrorCode.Unavailable);
            service.Router!.Learn(vnode, node, leads, call.Leader);
            if (!isRetried)
            {
                return answer;
            }

            var isHinted = call.Leader != NodeId.None && call.Leader != node;
            await Task.Delay(TimeSpan.FromMilliseconds(isHinted ? 1 : RetryMs), time).ConfigureAwait(false);
        }

        return answer.Code == ErrorCode.NotLeader ? new JobAnswer(ErrorCode.Unavailable) : answer;
    }

    private async Task<CallAnswer> TryAsync(NodeId target, VNodeId vnode, LocalCall local, RemoteCall remote)
    {
        try
        {
            if (target == service.Self && service.Host is { } host)
            {
                return await local(host).ConfigureAwait(false);
            }

            if (service.NameOfActive(target) is { } node)
            {
                var reply = await remote(grains.Vnode(vnode, node)).ConfigureAwait(false);
                return CallReply.Decode(reply.Value);
            }
        }
        catch (Exception error) when (Outages.IsOutage(error))
        {
            // A repeat has no further effect, so the caller may try again.
            LogUnavailable(log, vnode.Value, error);
        }

        return new CallAnswer(0, new JobAnswer(ErrorCode.Unavailable), default);
    }

    [LoggerMessage(LogLevel.Debug, "Vnode {VNode} could not be read.")]
    private static partial void LogUnavailable(ILogger logger, int vnode, Exception error);
}
