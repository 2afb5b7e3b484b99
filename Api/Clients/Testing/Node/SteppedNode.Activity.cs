using TimeMachine.Grains.Activities;

namespace TimeMachine.Testing.Node;

/// <content>Shows the node's recent past.</content>
internal sealed partial class SteppedNode : INodes
{
    private readonly RecentAttempts _recent;
    private readonly RouteWatch _routes;

    Task<NodeActivity?[]> INodes.ReadActivityAsync(string database, int lastMinute) => Task.FromResult<NodeActivity?[]>(
    [
        _recent.Read(database, lastMinute) with
        {
            Held = Read(loop => loop.Core.Trigger.HeldRoutesOf(database)),
            Workers = Workers.Of(database),
            BusyWorkers = Workers.BusyOf(database),
        },
    ]);

    Task<NodeHistory?[]> INodes.ReadHistoryAsync(HistoryQuery query) =>
        Task.FromResult<NodeHistory?[]>([_recent.Read(query)]);

    Task<WorkerReport?[]> INodes.ReadWorkersAsync(string database) =>
        Task.FromResult<WorkerReport?[]>([Workers.Report(database, Read(static loop => loop.Core.CountRunning()))]);

    Task<VNodeChanges[]> INodes.ReadChangesAsync(ChangeQuery query) => Task.FromResult(Read(loop =>
        query.Search(loop.Core.Self, loop.Core.ReadChanges(query.CopyPositions(), query.CopySources(), loop.Now))));
}
