using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Grains.Front;

/// <summary>Serves the workers of all databases to code in the node's process.</summary>
internal sealed class NodeWorkers(
    IPolls polls, IVNodes vnodes, WorkerRoster roster, NodeServiceOptions options, TimeProvider time) : IWorkerCalls
{
    public IWorkersGrain Of(string database) =>
        new WorkersGrain(polls, vnodes, roster, options, time) { Database = database };
}
