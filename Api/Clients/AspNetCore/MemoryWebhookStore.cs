namespace TimeMachine.AspNetCore;

/// <summary>Remembers the most recently completed webhooks of this process. At the limit, it forgets the oldest.
/// </summary>
/// <param name="completedMax">The limit. An id takes about 200 bytes.</param>
public sealed class MemoryWebhookStore(int completedMax = 100_000) : IWebhookStore
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, WebhookState> _states = new(StringComparer.Ordinal);
    private readonly Queue<string> _completed = new();

    /// <inheritdoc/>
    public ValueTask<WebhookState> BeginAsync(string webhookId, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            var isNew = _states.TryAdd(webhookId, WebhookState.InProgress);
            return ValueTask.FromResult(isNew ? WebhookState.New : _states[webhookId]);
        }
    }

    /// <inheritdoc/>
    public ValueTask CompleteAsync(string webhookId)
    {
        lock (_gate)
        {
            _states[webhookId] = WebhookState.Completed;
            _completed.Enqueue(webhookId);
            if (_completed.Count > completedMax)
            {
                _states.Remove(_completed.Dequeue());
            }
        }

        return ValueTask.CompletedTask;
    }

    /// <inheritdoc/>
    public ValueTask AbandonAsync(string webhookId)
    {
        lock (_gate)
        {
            _states.Remove(webhookId);
        }

        return ValueTask.CompletedTask;
    }
}
