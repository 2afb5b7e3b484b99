using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Grains.Tests.Hosting;

/// <summary>Counts the searches of a leader and a follower whose jobs are all in segments.</summary>
public sealed class SearchCountTests : IDisposable
{
    private const int JobCount = 60;
    private const long HourMs = 3_600_000;
    private static readonly GroupId Group = GroupId.Of(new VNodeId(0));
    private static readonly int[] Nodes = [1, 2];
    private readonly MachineCluster _cluster = new() { JobStore = new() };

    [Theory]
    [InlineData(JobRequestKind.Cancel)]
    [InlineData(JobRequestKind.Move)]
    public void Each_replica_searches_once_for_the_id_and_once_for_the_row(JobRequestKind kind)
    {
        var before = StoreJobs(HourMs);

        for (var job = 0; job < JobCount; job++)
        {
            var request = new JobRequest
            {
                Kind = kind,
                Key = JobKey.Of("shop", "orders", $"{job}"),
                RequestId = _cluster.NextRequestId(),
                DelayMs = HourMs,
            };
            Assert.True(_cluster.Call(0, request).IsOk);
        }

        // A few more searches are for counters, or end at a block that is not cached.
        Assert.All(SearchesSince(before), static count => Assert.InRange(count, JobCount, (2 * JobCount) + 30));
    }

    [Fact]
    public void The_claims_and_outcomes_of_neighbouring_jobs_share_their_searches()
    {
        var before = StoreJobs(delayMs: 0);

        Array.ForEach(Nodes, _cluster.Admit);
        _cluster.RunUntil(() =>
        {
            Array.ForEach(Nodes, EndAttempts);
            return _cluster[1].Core.Find(Group)!.Machine is JobStateMachine { LiveCount: 0 };
        });

        Assert.All(SearchesSince(before), static count => Assert.InRange(count, 1, JobCount - 1));
    }

    public void Dispose() => _cluster.Dispose();

    /// <summary>No node is admitted yet, so none claims a job.</summary>
    /// <returns>The searches of each node so far.</returns>
    private long[] StoreJobs(long delayMs)
    {
        _cluster.Start(1, forms: true);
        _cluster.PutRoute();
        for (var job = 0; job < JobCount; job++)
        {
            _cluster.Create(0, $"{job}", delayMs, metaBytes: 10);
        }

        var filled = _cluster[1].Core.Find(Group)!.Point.Index;
        _cluster.Start(2);
        _cluster.Grow(2);
        _cluster.RunUntil(() => Nodes.All(node => _cluster[node].Loop.CheckpointOf(Group) >= filled));

        // A further checkpoint would search for counters, and replace the segment.
        Array.ForEach(Nodes, _cluster.Stop);
        _cluster.Checkpoints = new CheckpointOptions { AgeMsMax = HourMs };
        _cluster.Start(1, forms: true);
        _cluster.Start(2);
        _cluster.ShouldAgree();
        return Array.ConvertAll(Nodes, node => _cluster[node].Machine.Stores.SearchCount);
    }

    private void EndAttempts(int node)
    {
        _cluster[node].Attempts.ForEach(static attempt => attempt.Link.OnEnded(AttemptResult.Done(204, durationMs: 3)));
        _cluster[node].Attempts.Clear();
    }

    private long[] SearchesSince(long[] before)
    {
        _cluster.ShouldAgree();
        return [.. Nodes.Zip(before, (node, count) => _cluster[node].Machine.Stores.SearchCount - count)];
    }
}
