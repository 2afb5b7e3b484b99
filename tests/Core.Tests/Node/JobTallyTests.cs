using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Tests.Node;

/// <summary>What a node counts for its metrics.</summary>
public sealed class JobTallyTests
{
    private readonly NodeWorld _world = new();

    [Fact]
    public void A_job_counts_on_the_node_that_leads_its_vnode()
    {
        _world.Answer(_world.Ask(_world.Leader!, NodeWorld.Put(1)));

        _world.Answer(_world.Create(_world.Nodes[0], 0, "a"));
        _world.Answer(_world.Create(_world.Nodes[0], 0, "b"));
        _world.Answer(_world.Create(_world.Nodes[1], 1, "c"));
        _world.Run(2_000);

        Assert.Equal([2L, 1L, 0L], _world.Nodes.Select(node => node.Core.Tally.CreatedCount));
        Assert.Equal([2L, 1L, 0L], _world.Nodes.Select(node => node.Core.UnfinishedCount));
        Assert.Equal(2, _world.Nodes[0].Core.UnfinishedOf("shop"u8.ToArray()));
        Assert.Equal(0, _world.Nodes[0].Core.UnfinishedOf("none"u8.ToArray()));
    }

    [Fact]
    public void A_job_that_dies_after_a_sample_counts_only_in_the_next_one()
    {
        var (tally, applied) = (new JobTally(), new ApplyOutput());
        var route = RouteKey.Of("shop", "mail");
        applied.Undelivered.Add(new UndeliveredJob(route, JobState.Dead, AttemptError.None, HttpStatus: 500));

        var before = tally.TakeUndelivered();
        tally.Add(applied);
        var after = tally.TakeUndelivered();

        Assert.Empty(before);
        Assert.Equal(1, after[route].Dead);
        Assert.Empty(tally.TakeUndelivered());
    }
}
