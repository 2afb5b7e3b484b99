using TimeMachine.Core.Engine;

namespace TimeMachine.Core.Tests.Node;

/// <summary>The log accepts only entries that are smaller than a full batch of commands.</summary>
public sealed class SmallEntryTests
{
    private const int JobCount = 8;
    private readonly NodeWorld _world = new(engine: new EngineOptions { PayloadBytesMax = 300 });

    public SmallEntryTests()
    {
        _world.Ask(_world.Leader!, NodeWorld.Put(1));
        _world.Run(1_000);
    }

    private TestNode Node => _world.Nodes[0];

    [Fact]
    public void The_calls_of_one_turn_are_split_into_entries_that_fit()
    {
        var calls = Enumerable.Range(0, JobCount).Select(job => _world.Create(Node, 0, $"cart-{job}")).ToList();

        Assert.All(calls, call => Assert.True(_world.Answer(call).IsOk));
    }

    [Fact]
    public void The_claims_of_one_turn_are_split_into_entries_that_fit()
    {
        var due = _world.Now + 2_000;
        for (var job = 0; job < JobCount; job++)
        {
            Assert.True(_world.Answer(_world.Create(Node, 0, $"cart-{job}", due - _world.Now)).IsOk);
        }

        _world.Run(3_000);

        Assert.Equal(JobCount, Node.Core.Trigger.ClaimCount);
    }
}
