using TimeMachine.Grains.Hosting;

namespace TimeMachine.Grains.Delivery;

/// <summary>A sender that can check a route's address. The test server has its own implementation.</summary>
internal interface IRouteSender : IAttemptSender
{
    /// <inheritdoc cref="WebhookTargets.CheckAsync"/>
    public Task<TargetCheck> CheckAsync(string url, string database, CancellationToken token);
}
