using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Offline;

namespace TimeMachine.Grains.Direct;

/// <summary>Keeps the plan of a local node in its file. Thread-safe.</summary>
internal sealed class DirectPlan
{
    private static readonly TimeSpan WriteMax = TimeSpan.FromSeconds(5);

    private readonly TaskScheduler _oneAtATime = new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler;
    private readonly string _directory;
    private readonly Action<ClusterPlan> _onStored;
    private readonly TimeProvider _time;
    private volatile PlanRecord _stored;

    public DirectPlan(string directory, PlanRecord stored, Action<ClusterPlan> onStored, TimeProvider time)
    {
        _directory = directory;
        _stored = stored;
        _onStored = onStored;
        _time = time;
        Grain = new Calls(this);
    }

    public IPlanGrain Grain { get; }

    private ClusterPlan? Update(Func<ClusterPlan?, ClusterPlan?> change)
    {
        var next = _stored with { Plan = change(_stored.Plan) };
        if (next != _stored)
        {
            next.Write(_directory);
            _stored = next;
            _onStored(next.Plan!);
        }

        return next.Plan;
    }

    /// <summary>Unless it is private, each silo would take it for a second class of the plan's grain.</summary>
    private sealed class Calls(DirectPlan plan) : PlanCalls(plan._time)
    {
        public override Task<ClusterPlan?> ReadAsync() => Task.FromResult(plan._stored.Plan);

        protected override Task<ClusterPlan?> UpdateAsync(Func<ClusterPlan?, ClusterPlan?> change) => Task.Factory
            .StartNew(() => plan.Update(change), CancellationToken.None, default, plan._oneAtATime)
            .WaitAsync(WriteMax, plan._time);
    }
}
