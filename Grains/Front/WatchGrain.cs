using Orleans.Concurrency;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Grains.Front;

/// <summary>Validates the watches of a database's workers, which then wait on this node.</summary>
[StatelessWorker(maxLocalWorkers: 4)]
[Reentrant]
internal sealed class WatchGrain(IWatches watches, IVNodes vnodes, WorkerRoster roster) : Grain, IWatchGrain
{
    /// <summary>The grain's key. A node without a silo sets it.</summary>
    public string Database { get => field ??= this.GetPrimaryKeyString(); init; }

    public async Task<WatchReply> WatchAsync(WatchSpec watch, CancellationToken cancellationToken = default)
    {
        var error = NameRules.Check("db", Database) ?? WatchRules.Check(watch)
            ?? (vnodes.Count == 0 ? Replies.ErrorOf(ErrorCode.Unavailable) : null);
        if (error is not null)
        {
            return new WatchReply { Error = error };
        }

        // The jobs of known routes must not wait for a proof. A worker soon asks again for a missing route.
        var routes = watch.Routes.Distinct().Select(id => RouteKey.Of(Database, id)).ToList();
        if (!routes.Exists(watches.IsPullRoute) && !await vnodes.ConfirmRoutesAsync())
        {
            return new WatchReply { Error = Replies.ErrorOf(ErrorCode.Unavailable) };
        }

        foreach (var route in routes.Where(watches.IsPullRoute))
        {
            roster.Note(route, watch.Worker, watch.WorkerVersion, watch.Client, watch.IsBusy);
        }

        var answer = await watches.WatchAsync(new WatchRequest(routes, watch.WaitMs), cancellationToken);
        if (answer.Body is not WatchedRoutes watched)
        {
            return new WatchReply { Error = ErrorOf(answer.Code) };
        }

        return new WatchReply
        {
            Ready = [.. watched.Ready.Select(static route => route.Id)],
            Missing = [.. watched.Missing.Select(static route => route.Id)],
        };
    }

    private static ErrorReply ErrorOf(ErrorCode refusal) => refusal == ErrorCode.Overloaded
        ? Replies.ErrorOf(refusal) with { Message = "Too many watches of this database wait on the node." }
        : Replies.ErrorOf(refusal);
}
