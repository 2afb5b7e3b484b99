using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Search;

namespace TimeMachine.Core.Tests.Node;

/// <summary>Each of the two vnodes has its only replica on another node.</summary>
public sealed class LongOperationTests
{
    private const int Quick = 1;
    private const int Slow = 2;

    /// <summary>A longer step of the clock would delay the expiry.</summary>
    private const long StepMs = 50 * 60_000;

    private const long MarginMs = 6 * StepMs;
    private static readonly long KeptMs = NodeWorld.Options.Scrub.CopyMs;

    /// <summary>These nodes write no checkpoints, so their logs must hold all days.</summary>
    private readonly NodeWorld _world = new(segmentBytes: 1024 * 1024);
    private ulong _token = ulong.MaxValue;

    [Fact]
    public void A_vnode_that_finished_early_keeps_an_operation_for_as_long_as_another_does()
    {
        _world.RunUntil(() => _world.Nodes.TrueForAll(node => node.Core.Engine.Level == FeatureLevel.Newest));
        Ask(vnode: 0, new ChangeOperation(SpecOf(Quick)));
        var slow = SpecOf(Slow);

        // A leader takes no step while its route table is older than the floor.
        MachineOf(1).VNode.Fences.RaiseFloor(new CommandNumber(long.MaxValue / 2));
        Ask(vnode: 0, new ChangeOperation(slow));
        Ask(vnode: 1, new ChangeOperation(slow));

        Pass(KeptMs + MarginMs);
        var whileRunning = (IdsOf(0), MachineOf(1).AllOperations.Single().IsFinished);
        Ask(vnode: 1, new ChangeOperation(slow) { IsStop = true });
        Pass((KeptMs / 2) - MarginMs);
        var afterEnd = (IdsOf(0), IdsOf(1));
        Pass(2 * MarginMs);

        Assert.Equal(($"{Slow}", false), whileRunning);
        Assert.Equal(($"{Slow}", $"{Slow}"), afterEnd);
        Assert.Equal(("", ""), (IdsOf(0), IdsOf(1)));
    }

    private OperationSpec SpecOf(UInt128 id) => new()
    {
        Id = id,
        Action = BulkAction.Cancel,
        Filter = new JobFilter { Database = "shop", States = StateSet.Unfinished },
        CreatedAt = _world.Nodes[0].Core.Clock.Own(_world.Now),
    };

    private JobStateMachine MachineOf(int vnode) =>
        (JobStateMachine)_world.Nodes[vnode].Core.Find(NodeWorld.VNode(vnode))!.Machine;

    private string IdsOf(int vnode) => string.Join(' ', MachineOf(vnode).AllOperations.Select(row => row.Spec.Id));

    private void Ask(int vnode, ChangeOperation change)
    {
        var node = _world.Nodes[vnode];
        node.Core.Call(--_token, NodeWorld.VNode(vnode), change, _world.Now, node.Output);
        Assert.True(_world.Answer(_token).IsOk);
    }

    private void Pass(long milliseconds)
    {
        for (var end = _world.Now + milliseconds; _world.Now < end;)
        {
            _world.Freeze(StepMs);
            _world.Run(20);
        }
    }
}
