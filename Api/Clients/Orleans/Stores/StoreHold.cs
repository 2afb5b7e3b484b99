using System.Collections.Concurrent;

namespace TimeMachine.Orleans;

/// <summary>Holds a silo's changes of jobs and schedules while its store may be the wrong one. It is thread-safe.
/// </summary>
internal sealed class StoreHold(TimeMachineClient client)
{
    /// <summary>The silos that respond, but whose stores could not be compared with this one's yet.</summary>
    private readonly ConcurrentDictionary<SiloAddress, TaskCompletionSource> _doubts = new();

    public void Begin(SiloAddress silo) =>
        _doubts.TryAdd(silo, new(TaskCreationOptions.RunContinuationsAsynchronously));

    public void End(SiloAddress silo)
    {
        if (_doubts.TryRemove(silo, out var doubt))
        {
            doubt.SetResult();
        }
    }

    /// <summary>Makes the client's changes wait from now on.</summary>
    /// <param name="check">Ends with null, or with the reason why the silo is refused.</param>
    public void Enforce(Task<string?> check)
    {
        // Both waits run at once, so that a grain still fails before Orleans' timeout.
        var other = client.Admit;
#pragma warning disable VSTHRD003 // The check needs no particular thread.
        client.Admit = (request, token) =>
            Task.WhenAll(AdmitAsync(check, request, token), other?.Invoke(request, token) ?? Task.CompletedTask);
#pragma warning restore VSTHRD003
    }

    private async Task AdmitAsync(Task<string?> check, RestRequest request, CancellationToken token)
    {
        if (check is { IsCompletedSuccessfully: true, Result: null } || !request.IsChange
            || request.Path.Split('/') is not [_, "job" or "schedule", ..])
        {
            return;
        }

        try
        {
            await Task.WhenAny(check, Task.WhenAll(_doubts.Values.Select(static doubt => doubt.Task)))
                .WaitAsync(client.Connection.RetryFor, client.Time, token).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            throw new TimeMachineException(new RequestError
            {
                Message = "This silo changes no jobs until it knows that the other silos use the same store. Its own "
                    + $"store does not respond, or that of {string.Join(", ", _doubts.Keys)}.",
            });
        }

        if (check is { IsCompletedSuccessfully: true, Result: { } refusal })
        {
            throw new TimeMachineException(new RequestError { Message = refusal, IsFinal = true });
        }
    }
}
