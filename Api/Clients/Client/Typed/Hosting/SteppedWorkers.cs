using System.Collections.Concurrent;

namespace TimeMachine.Client;

/// <summary>A test server registers this service, and then runs the workers and the outboxes itself while it advances
/// its clock.</summary>
internal sealed class SteppedWorkers
{
    /// <summary>The outboxes of the applications that are running, as a set.</summary>
    public ConcurrentDictionary<ISteppedOutbox, bool> Outboxes { get; } = [];
}

/// <summary>The background service of an outbox, as a test server sees it.</summary>
internal interface ISteppedOutbox
{
    /// <summary>Sends the entries that are ready, one after the other.</summary>
    /// <returns>The time until a failed entry is ready again; null if there is none.</returns>
    public Task<TimeSpan?> StepAsync(CancellationToken token);
}
