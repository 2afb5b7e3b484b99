using System.Reflection;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;

namespace TimeMachine.Grains.Tests.Hosting;

/// <summary>A replica whose state is wrong, although all its checksums are right.</summary>
public sealed class DivergedReplicaTests : IDisposable
{
    private static readonly GroupId Group = GroupId.Of(new VNodeId(0));
    private readonly MachineCluster _cluster = new() { Scrub = new ScrubOptions { PeriodMs = 5_000 } };

    [Fact]
    public void It_is_disputed_between_two_voters_and_repaired_once_a_third_one_agrees_with_the_other()
    {
        _cluster.Start(1, forms: true);
        _cluster.PutRoute();
        _cluster.Admit(1);
        _cluster.RunUntil(() => _cluster[1].Core.Engine.Level == FeatureLevel.Newest);
        _cluster.Create(0, "job", delayMs: 3_600_000);
        _cluster.Start(2);
        _cluster.Start(3);
        _cluster.Grow(2, Group);
        var third = _cluster.AddLearner(3, Group);
        _cluster.RunUntil(() => _cluster.HasCaughtUp(2, Group) && _cluster.HasCaughtUp(3, Group));

        Falsify(2);
        _cluster.RunUntil(() => IsDisputed(1) && IsDisputed(2));
        Assert.Equal([0, 0, 0], DamagedCounts());

        _cluster.Promote(3, Group, third);
        _cluster.RunUntil(() => DamagedCounts().Sum() > 0);
        Assert.Equal([0, 1, 0], DamagedCounts());
        _cluster.RunUntil(() => HashOf(2) == HashOf(1) && !IsDisputed(1) && !IsDisputed(2));
        Assert.Equal(ErrorCode.None, _cluster.Get(0, "job").Code);
    }

    public void Dispose() => _cluster.Dispose();

    /// <summary>Changes a value in memory, as a flipped bit would.</summary>
    private void Falsify(int node)
    {
        var state = typeof(JobStateMachine).GetProperty("VNode", BindingFlags.Instance | BindingFlags.NonPublic)!
            .GetValue(_cluster[node].Core.Find(Group)!.Machine)!;
        var floor = state.GetType().GetProperty(nameof(JobStateMachine.DueFloor))!;
        floor.SetValue(state, new UnixMs(((UnixMs)floor.GetValue(state)!).Value ^ 1));
    }

    private UInt128? HashOf(int node) => _cluster[node].Core.Find(Group)?.Machine.ContentHash;

    private bool IsDisputed(int node) => NodeReports.Of(_cluster[node].Loop, isStopping: false).Disputed.Count > 0;

    private int[] DamagedCounts() => [.. Enumerable.Range(1, 3).Select(node => _cluster[node].Loop.DamagedCount)];
}
