namespace TimeMachine.AspNetCore;

/// <summary>Remembers handled webhooks by their <c>webhook-id</c>, so that duplicates are dropped.</summary>
/// <remarks>Without a registered store, each process remembers ids in memory. A scoped store shares its scope with the
/// handler, so both can use one database transaction. Keep ids for as long as their jobs can come again: a job is
/// retried for three days, and a dead one can be redriven until it is deleted.</remarks>
public interface IWebhookStore
{
    /// <summary>Called before the handler. Must be atomic: of several overlapping calls for one id, only one may return
    /// <see cref="WebhookState.New"/>. If the process ends before the handler does, the id must become new again.
    /// </summary>
    public ValueTask<WebhookState> BeginAsync(string webhookId, CancellationToken cancellationToken);

    /// <summary>Called after the handler has returned <see cref="JobOutcome.Done"/>, before the response is sent.
    /// </summary>
    public ValueTask CompleteAsync(string webhookId);

    /// <summary>Called after any other result or an exception. The id must become new again.</summary>
    public ValueTask AbandonAsync(string webhookId);
}

/// <summary>What a store knows about a webhook.</summary>
public enum WebhookState
{
    /// <summary>It has not been handled. The caller handles it now.</summary>
    New,

    /// <summary>Another request is handling it. The cluster is asked to try again later.</summary>
    InProgress,

    /// <summary>It has been handled. The request is accepted without calling the handler.</summary>
    Completed,
}
