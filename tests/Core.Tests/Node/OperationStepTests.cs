using TimeMachine.Core.Calls;
using TimeMachine.Core.Engine;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Tests.Node;

public sealed class OperationStepTests
{
    private const int JobCount = 120;

    /// <summary>A second vnode that the same node leads.</summary>
    private const int Added = 2;

    private readonly NodeWorld _world =
        new(engine: new EngineOptions { Raft = new RaftOptions { UncommittedBytesMax = 64 * 1024 } });

    /// <summary>A node that leads a vnode, but not the system group.</summary>
    private TestNode Node => _world.Nodes[VNode];

    private int VNode => _world.Leader == _world.Nodes[0] ? 1 : 0;

    private OperationRow Operation => MachineOf(VNode).AllOperations.Single();

    [Theory]
    [InlineData(30, 30)]
    [InlineData(200, 100)]
    public void A_node_pauses_for_as_long_as_its_last_step_took_up_to_a_limit(int stepMs, int pauseMs)
    {
        Prepare(3 * JobCount);
        Node.IsApplyHeld = true;
        StartCancel(VNode);
        (Node.IsDiskHanging, Node.IsApplyHeld) = (true, false);
        _world.Run(stepMs);
        Node.IsDiskHanging = false;
        _world.RunUntil(() => Operation.StepCount == 1);
        var firstAt = _world.Now;

        _world.RunUntil(() => Operation.StepCount > 1);

        Assert.InRange(_world.Now - firstAt, pauseMs - 5, pauseMs + 5);
    }

    [Fact]
    public void A_step_without_an_answer_delays_other_vnodes_by_a_second()
    {
        Prepare(JobCount);
        AddVNode(new BreakableRows());
        Node.IsApplyHeld = true;
        StartCancel(VNode);
        (Node.StuckGroup, Node.IsApplyHeld) = (NodeWorld.VNode(VNode), false);
        _world.Run(5);
        var stuckAt = _world.Now;

        StartCancel(Added);
        _world.RunUntil(() => MachineOf(Added).AllOperations.Single().IsFinished);

        Assert.Equal(0, Operation.StepCount);
        Assert.InRange(_world.Now - stuckAt, 990, 1_010);
    }

    [Fact]
    public void A_leader_refuses_searches_until_it_has_indexed_the_jobs_of_an_older_version()
    {
        var rows = new BreakableRows();
        JobStateMachine.Load(rows, NodeWorld.Options.Jobs).WriteCheckpoint();
        rows.Delete([RowSpace.Meta, (byte)'i']);
        var (old, source) = (JobStateMachine.Load(rows, NodeWorld.Options.Jobs), new Jobs.AVnode());
        Assert.All(Enumerable.Range(1, 600), id => Assert.True(old.VNode.Apply(source.CreateOf($"{id}"), id).IsOk));

        // The leader begins only when it has a route table of this revision.
        old.VNode.Fences.RaiseFloor(new CommandNumber(1));
        old.WriteCheckpoint();
        AddVNode(rows);
        var count = new VNodeQuery(QueryKind.Count, new JobFilter { Database = "shop" });

        var before = Ask(ulong.MaxValue, count);
        Assert.True(_world.Answer(_world.Ask(_world.Leader!, NodeWorld.Put(1))).IsOk);
        _world.RunUntil(() => MachineOf(Added).IsIndexed);
        var after = Ask(ulong.MaxValue - 1, count);

        Assert.Equal((ErrorCode.IndexBuilding, 600), (before.Code, ((QueryResult)after.Body!).Counts.Sum()));
    }

    /// <summary>A leader may keep its leadership although its log refuses a step.</summary>
    [Fact]
    public void The_jobs_of_a_refused_step_are_found_again()
    {
        Prepare(JobCount);

        Node.IsApplyHeld = true;
        StartCancel(VNode);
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
        _world.RunUntil(() => Node.Core.Engine.Level == FeatureLevel.Newest);
        Assert.True(_world.Answer(Create("early", jobCount)).IsOk);
    }

    private JobStateMachine MachineOf(int vnode) => (JobStateMachine)Node.Core.Find(NodeWorld.VNode(vnode))!.Machine;

    private void AddVNode(BreakableRows rows)
    {
        const int Replica = 9;
        Node.Create(NodeWorld.VNode(Added), Replica, NodeWorld.OnlyOn(Node.Id.Value, Replica), rows);
        _world.RunUntil(() => Node.Leads(NodeWorld.VNode(Added)));
    }

    private JobAnswer Ask(ulong token, VNodeQuery query)
    {
        Node.Core.Call(token, NodeWorld.VNode(Added), new SearchVNode(query), _world.Now, Node.Output);
        return _world.Answer(token);
    }

    private void StartCancel(int vnode)
    {
        var filter = new JobFilter { Database = "shop", IdPrefix = "early", States = StateSet.Unfinished };
        var query = new ChangeOperation(new OperationSpec { Id = 1, Action = BulkAction.Cancel, Filter = filter });
        Node.Core.Call(ulong.MaxValue, NodeWorld.VNode(vnode), query, _world.Now, Node.Output);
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
