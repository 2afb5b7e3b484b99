using TimeMachine.Core.Jobs;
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

    public Task<JobAnswer> AskAsync(JobRequest request) => real.AskAsync(request);

    public bool MayBegin(string database, int count, long bytes, out int retryAfterMs) =>
        real.MayBegin(database, count, bytes, out retryAfterMs);

    public Task<JobAnswer[]> AskAllAsync(IReadOnlyList<JobRequest> requests)
    {
        switches.BatchedCount += requests.Count;
        return real.AskAllAsync(requests);
    }

    public Task<JobAnswer> ListAsync(VNodeId vnode, JobListRequest request) => real.ListAsync(vnode, request);

    public async Task<JobAnswer> QueryAsync(VNodeId vnode, VNodeQuery query)
    {
        if (vnode.Value == Count - 1 && query.Kind == switches.LostByLastVNode)
        {
            return new JobAnswer(ErrorCode.Unavailable);
        }

        var answer = await real.QueryAsync(vnode, query);
        if (switches.HidesOperations && query.Kind == QueryKind.Operations)
        {
            return answer with { Result = new QueryResult() };
        }

        if (!switches.HidesEnds || answer.Result is not { } result)
        {
            return answer;
        }

        var rows = result.Operations.Select(row => row with { FinishedAt = default });
        return answer with { Result = result with { Operations = [.. rows] } };
    }

    internal sealed class Switches
    {
        /// <summary>The number of requests that were sent in batches.</summary>
        public int BatchedCount { get; set; }

        /// <summary>Queries of this kind do not reach the last vnode.</summary>
        public QueryKind? LostByLastVNode { get; set; }

        /// <summary>Lists are empty, as if they were read just before the operations started.</summary>
        public bool HidesOperations { get; set; }

        /// <summary>Finished operations appear to be running.</summary>
        public bool HidesEnds { get; set; }
    }
}
