using TimeMachine.Core.Engine;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Tests.Node;

public sealed class OperationStepTests
{
    private const int JobCount = 120;
    private readonly NodeWorld _world =
        new(engine: new EngineOptions { Raft = new RaftOptions { UncommittedBytesMax = 64 * 1024 } });

    /// <summary>A node that leads a vnode, but not the system group.</summary>
    private TestNode Node => _world.Nodes[VNode];

    private int VNode => _world.Leader == _world.Nodes[0] ? 1 : 0;

    private OperationRow Operation =>
        ((JobStateMachine)Node.Core.Find(NodeWorld.VNode(VNode))!.Machine).AllOperations.Single();

    [Fact]
    public void A_node_rests_for_as_long_as_its_last_step_took()
    {
        Prepare(3 * JobCount);
        Node.IsApplyHeld = true;
        StartCancel();
        Node.IsDiskHanging = true;
        Node.IsApplyHeld = false;
        _world.Run(60);
        Node.IsDiskHanging = false;
        _world.RunUntil(() => Operation.StepCount > 0);

        _world.Run(50);
        var stepsDuringRest = Operation.StepCount;
        _world.RunUntil(() => Operation.IsFinished);

        Assert.Equal((1, 3 * JobCount), (stepsDuringRest, Operation.ChangedCount));
    }

    /// <summary>A leader may keep its leadership although its log refuses a step.</summary>
    [Fact]
    public void The_jobs_of_a_refused_step_are_found_again()
    {
        Prepare(JobCount);

        Node.IsApplyHeld = true;
        StartCancel();
        Node.IsDiskHanging = true;
        CreateUntilOverloaded();
        Node.IsApplyHeld = false;
        _world.Run(10);
        Node.IsDiskHanging = false;
        _world.RunUntil(() => Operation.IsFinished);

        Assert.Equal(JobCount, Operation.ChangedCount);
    }

    private void Prepare(int jobCount)
    {
        Assert.True(_world.Answer(_world.Ask(_world.Leader!, NodeWorld.Put(1))).IsOk);
        _world.RunUntil(() => Node.Core.Engine.Level >= FeatureLevel.Search);
        Assert.True(_world.Answer(Create("early", jobCount)).IsOk);
    }

    private void StartCancel()
    {
        var filter = new JobFilter { Database = "shop", IdPrefix = "early", States = StateSet.Unfinished };
        var query = new VNodeQuery(QueryKind.StartOperation, filter)
        {
            Operation = new OperationSpec { Id = 1, Action = BulkAction.Cancel, Filter = filter },
        };
        Node.Core.CallQuery(ulong.MaxValue, NodeWorld.VNode(VNode), query, _world.Now, Node.Output);
        _world.Run(5);
    }

    /// <summary>Creates jobs in one entry, and returns the token of the last call.</summary>
    private ulong Create(string prefix, int count) =>
        Enumerable.Range(0, count).Max(number => _world.Create(Node, VNode, $"{prefix}-{_world.Now}-{number}"));

    /// <summary>Each entry is smaller than the step, so the step cannot fit afterwards.</summary>
    private void CreateUntilOverloaded() => _world.RunUntil(() =>
    {
        Create("later", 16);
        return Node.Answers[^1].Answer.Code == ErrorCode.Overloaded;
    });
}
