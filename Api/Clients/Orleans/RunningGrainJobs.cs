using System.Collections.Concurrent;
using Orleans.Serialization.Invocation;

namespace TimeMachine.Orleans;

/// <summary>Knows the calls of jobs that the grains of a silo are running. Thread-safe.</summary>
internal sealed class RunningGrainJobs : IIncomingGrainCallFilter
{
    private readonly ConcurrentDictionary<(string WebhookId, long Fence), IInvokable> _calls = new();

    public Task Invoke(IIncomingGrainCallContext context) =>
        GrainJobAttempt.Of(context) is { } attempt && _calls.TryAdd((attempt.WebhookId, attempt.Fence), context.Request)
            ? InvokeAddedAsync(context, attempt)
            : context.Invoke();

    /// <summary>Cancels the token that the grain has got.</summary>
    public bool TryStop(string webhookId, long fence) =>
        _calls.TryGetValue((webhookId, fence), out var call) && call.TryCancel();

    private async Task InvokeAddedAsync(IIncomingGrainCallContext context, GrainJobAttempt attempt)
    {
        try
        {
            // The grain's code must stay in its context.
            await context.Invoke().ConfigureAwait(true);
        }
        finally
        {
            _calls.TryRemove((attempt.WebhookId, attempt.Fence), out _);
        }
    }
}
