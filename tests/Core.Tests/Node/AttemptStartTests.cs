using TimeMachine.Core.Calls;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Tests.Recovery;

namespace TimeMachine.Core.Tests.Node;

/// <summary>The start of a running attempt, in each kind of read.</summary>
public sealed class AttemptStartTests
{
    [Fact]
    public void A_running_job_has_its_start()
    {
        var cluster = new LoopCluster { IsRecipientSilent = true };
        cluster.RunUntil(() => cluster.Running.Values.All(node => node.Loop.Core.Engine.Level == FeatureLevel.Newest));
        cluster.Create("a", delayMs: 0);
        cluster.RunUntil(() => cluster.SentCount("a") > 0);

        var read = cluster.Find("a")!;
        var list = new ListJobs { Range = new(read.Key.Database, read.Key.Collection) };
        var query = new VNodeQuery(QueryKind.Jobs, new JobFilter { Database = read.Key.Database }) { Limit = 10 };
        var listed = (ListPage<JobView>)cluster.Call(LoopCluster.VNode, list).Body!;
        var found = (QueryResult)cluster.Call(LoopCluster.VNode, new SearchVNode(query)).Body!;

        Assert.All([read, listed.Items[0], found.Jobs[0], SentToAnotherNode(read)], job =>
        {
            Assert.Equal(JobState.Claimed, job.State);
            Assert.True(job.StartedAt >= job.TriggerTime);
            Assert.Equal(read.StartedAt, job.StartedAt);
        });
    }

    private static JobView SentToAnotherNode(JobView job)
    {
        var writer = new ByteWriter(256);
        job.Write(writer);
        var reader = new ByteReader(writer.Written);
        return JobView.Read(writer.WrittenMemory, ref reader);
    }
}
