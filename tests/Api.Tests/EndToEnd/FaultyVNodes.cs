using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Primitives;
using TimeMachine.Grains.Routing;
using ErrorCode = TimeMachine.Core.Primitives.ErrorCode;

namespace TimeMachine.Api.Tests.EndToEnd;

/// <summary>The real vnodes, with switches that affect queries.</summary>
internal sealed class FaultyVNodes(IVNodes real, FaultyVNodes.Switches switches) : IVNodes
{
    public int Count => real.Count;

    public FeatureLevel Level => real.Level;

    public Core.Catalog.RouteTable? KnownRoutes => real.KnownRoutes;

    public Task<bool> ConfirmRoutesAsync() => real.ConfirmRoutesAsync();

    public Task<JobAnswer> AskAsync(KeyedCall request) => real.AskAsync(request);

    public bool MayBegin(string database, int count, long bytes, out int retryAfterMs) =>
        real.MayBegin(database, count, bytes, out retryAfterMs);

    public async Task<JobAnswer[]> AskAllAsync(IReadOnlyList<KeyedCall> requests)
    {
        switches.BatchedCount += requests.Count;
        await (switches.BeforeBatch?.Invoke(requests) ?? Task.CompletedTask);
        return await real.AskAllAsync(requests);
    }

    public async Task<JobAnswer> AskAsync(VNodeId vnode, GroupCall call)
    {
        var kind = (call as SearchVNode)?.Query.Kind;
        var isLost = (kind is not null && kind == switches.LostByLastVNode)
            || (switches.LastVNodeLosesStarts && call is ChangeOperation { IsStop: false });
        if (vnode.Value == Count - 1 && isLost)
        {
            return new JobAnswer(ErrorCode.Unavailable);
        }

        var answer = await real.AskAsync(vnode, call);
        return answer with
        {
            Body = answer.Body switch
            {
                QueryResult when switches.HidesOperations && kind == QueryKind.Operations => new QueryResult(),
                QueryResult result when switches.HidesEnds => result with
                {
                    Operations = [.. result.Operations.Select(row => row with { FinishedAt = default })],
                },
                OperationRow row when switches.HidesEnds => row with { FinishedAt = default },
                var body => body,
            },
        };
    }

    internal sealed class Switches
    {
        /// <summary>The number of requests that were sent in batches.</summary>
        public int BatchedCount { get; set; }

        public Func<IReadOnlyList<KeyedCall>, Task>? BeforeBatch { get; set; }

        /// <summary>Queries of this kind do not reach the last vnode.</summary>
        public QueryKind? LostByLastVNode { get; set; }

        /// <summary>Starts of operations do not reach the last vnode.</summary>
        public bool LastVNodeLosesStarts { get; set; }

        /// <summary>Lists are empty, as if they were read just before the operations started.</summary>
        public bool HidesOperations { get; set; }

        /// <summary>Finished operations appear to be running.</summary>
        public bool HidesEnds { get; set; }
    }
}
