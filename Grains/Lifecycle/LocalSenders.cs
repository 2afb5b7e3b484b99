using Microsoft.Extensions.Logging;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Delivery;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.Routing;
using TimeMachine.Grains.Sealing;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>Holds this node's <see cref="Senders"/>, which exist only once the node has its table of databases.
/// </summary>
internal sealed class LocalSenders(WebhookOptions options, RouteSeal seal, TimeProvider time, ILoggerFactory logs)
    : IRouteSender, IDisposable
{
    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Senders? _current;

    public Senders Open(DatabaseTable databases)
    {
        var senders = new Senders(options, databases, seal, time, logs);
        _current = senders;
        _opened.SetResult();
        return senders;
    }

    /// <summary>While the node starts, the check waits like any other call, and is then refused.</summary>
    public async Task<TargetCheck> CheckAsync(string url, string database, CancellationToken token)
    {
        await _opened.Task.WaitAsync(LocalRouter.OpenWait, time, token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return _current is { } senders
            ? await senders.CheckAsync(url, database, token).ConfigureAwait(false)
            : new TargetCheck { Error = Replies.ErrorOf(ErrorCode.Unavailable) };
    }

    public void Send(in SendRequest attempt, IAttemptLink link)
    {
        var senders = _current ?? throw new InvalidOperationException("Only an open node has a route to send by.");
        senders.Send(attempt, link);
    }

    public void Dispose() => _current?.Dispose();
}
