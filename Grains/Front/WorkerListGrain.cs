using Orleans.Concurrency;
using TimeMachine.Core.Jobs;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Grains.Front;

/// <summary>Asks all nodes for the workers of one database.</summary>
[StatelessWorker]
[Reentrant]
internal sealed class WorkerListGrain(ISystemGroup systemGroup, IVNodes vnodes, INodes nodes, TimeProvider time)
    : Grain, IWorkerListGrain
{
    /// <summary>The grain's key. A node without a silo sets it.</summary>
    public string Database { get => field ??= this.GetPrimaryKeyString(); init; }

    public async Task<WorkerList> ListAsync()
    {
        if (NameRules.Check("db", Database) is { } error)
        {
            return new WorkerList { Error = error };
        }

        if (await systemGroup.RoutesAsync() is not { } routes)
        {
            return new WorkerList { Error = Replies.ErrorOf(ErrorCode.Unavailable) };
        }

        var nowMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        var reports = await nodes.ReadWorkersAsync(Database);
        return WorkerLists.Merge(reports, vnodes.Count, id => routes.TryGet(RouteKey.Of(Database, id), out _), nowMs);
    }
}
