using TimeMachine.Core.Cluster;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Routing;
using TimeMachine.Core.SystemGroup;

namespace TimeMachine.Core.Tests.Recovery;

public sealed class MajorityRecoveryTests
{
    private static readonly ShardMap Target = ShardPlanner.Plan([new(1), new(2), new(3)], vnodeCount: 1, replicas: 3);

    internal static RestartVNode Sample => new() { NumbersFrom = new LogIndex(1L << 30), Time = new UnixMs(1) };

    [Fact]
    public void The_log_of_the_latest_term_is_chosen_and_then_the_longest()
    {
        var order = Decide(
            Voter(1, of: 7, term: 2, index: 90),
            Voter(2, of: 7, term: 3, index: 50),
            Voter(3, of: 7, term: 3, index: 60));

        Assert.Equal((3, 60), (order!.Node.Value, order.LastIndex.Value));
    }

    [Theory]
    [InlineData(1, 1, false)]
    [InlineData(1, 2, true)]
    [InlineData(2, 3, false)]
    [InlineData(2, 4, true)]
    [InlineData(3, 5, false)]
    public void A_group_is_restarted_only_without_a_majority_of_its_voters(int present, int voters, bool isRestarted)
    {
        var order = Decide([.. Enumerable.Range(1, present).Select(node => Voter(node, voters, term: 1, index: node))]);

        Assert.Equal(isRestarted, order is not null);
    }

    [Fact]
    public void A_learner_is_no_vote_but_may_be_the_best_survivor()
    {
        var order = Decide(Voter(1, of: 3, term: 1, index: 5), Voter(4, of: 3, term: 1, index: 6));

        Assert.Equal(4, order!.Node.Value);
    }

    [Fact]
    public void A_majority_of_an_outdated_configuration_cannot_elect_a_leader()
    {
        var order = Decide(Voter(1, of: 3, term: 1, index: 5), Voter(2, of: 5, term: 1, index: 9));

        Assert.Equal(2, order!.Node.Value);
    }

    [Fact]
    public void A_generation_that_only_a_node_knows_is_not_begun_again()
    {
        var order = Decide(Voter(1, of: 1, term: 1, index: 5) with { NewestGeneration = 4 });

        Assert.Equal(5, order!.Generation);
    }

    [Fact]
    public void The_confirmation_depends_on_the_logs_the_generations_and_the_running_nodes()
    {
        var survivor = Voter(1, of: 3, term: 1, index: 5);
        var (node, confirmation) = (NodeOf(survivor), Of([], NodeOf(survivor)).Confirmation);

        Assert.Equal(confirmation, Of([], node with { Numbered = new LogIndex(1_000) }).Confirmation);
        Assert.NotEqual(confirmation, Of([], NodeOf(survivor with { LastIndex = new LogIndex(4) })).Confirmation);
        Assert.NotEqual(confirmation, Of([1], node).Confirmation);
        Assert.NotEqual(confirmation, Of([], node, node with { Node = new NodeId(9), Replicas = [] }).Confirmation);
    }

    [Fact]
    public void The_end_of_the_versions_is_reported()
    {
        var node = NodeOf(Voter(1, of: 3, term: 1, index: 5));

        Assert.False(Of([126], node).IsOutOfNumbers);
        Assert.True(Of([127], node).IsOutOfNumbers);
    }

    [Fact]
    public void The_first_commands_of_a_generation_have_their_golden_bytes()
    {
        var batch = new Jobs.LevelBatch { Level = new FeatureLevel(3) };
        batch.TryAdd(Sample);
        var system = SystemCommandCodec.Encode(
            new RestartSystem { NumbersFrom = Sample.NumbersFrom, Time = Sample.Time });

        Assert.Equal("02010000001C00020000004000000000", Convert.ToHexString(batch.Payload));
        Assert.Equal("010110" + new string('0', 32) + "020000004000000000", Convert.ToHexString(system));
    }

    private static GroupRestart? Decide(params Survivor[] survivors) =>
        Of([], Array.ConvertAll(survivors, NodeOf)).Restarts.SingleOrDefault(static order => order.Group.IsSystem);

    private static MajorityRecovery Of(int[] generations, params NodeSurvivors[] nodes) =>
        new(Target, generations, nodes);

    private static NodeSurvivors NodeOf(Survivor survivor) =>
        new(new NodeId((int)survivor.Replica.Value), Tag: 1, FeatureLevel.Newest, survivor.LastIndex, [survivor]);

    /// <summary>The system group's replica on a node, whose voters are the replicas from 1 to a number.</summary>
    private static Survivor Voter(int node, int of, long term, long index) => new()
    {
        Replica = new ReplicaId((ulong)node),
        Term = new Term(term),
        LastTerm = new Term(term),
        LastIndex = new LogIndex(index),
        Voters = [.. Enumerable.Range(1, of).Select(static voter => new ReplicaId((ulong)voter))],
    };
}
