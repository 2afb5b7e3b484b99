using Microsoft.Extensions.Logging;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Delivery.Names;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Sealing;

namespace TimeMachine.Grains.Delivery;

/// <summary>Owns a node's sender for each kind of delivery. The rest of the node reaches senders only through this
/// class, so a new kind is chosen here, by the scheme of the route's URL. Webhooks are the only kind so far.</summary>
internal sealed class Senders : IRouteSender, IDisposable
{
    private readonly WebhookTargets _webhookTargets;
    private readonly WebhookSender _webhooks;

    public Senders(
        WebhookOptions options, DatabaseTable databases, RouteSeal seal, TimeProvider time, ILoggerFactory logs)
    {
        _webhookTargets = new WebhookTargets(options, databases, new SystemNames(), time);
        _webhooks = new WebhookSender(options, _webhookTargets, seal, time, logs.CreateLogger<WebhookSender>());
    }

    public Task<TargetCheck> CheckAsync(string url, string database, CancellationToken token) =>
        _webhookTargets.CheckAsync(url, database, token);

    public void Send(in SendRequest attempt, IAttemptLink link) => _webhooks.Send(attempt, link);

    public void Dispose()
    {
        _webhooks.Dispose();
        _webhookTargets.Dispose();
    }
}
