namespace TimeMachine.Client;

/// <summary>Limits the repeats that are under way to one address. Repeats are not gathered, so in an outage each
/// waiting call would open a connection. Thread-safe.</summary>
[System.Diagnostics.CodeAnalysis.SuppressMessage(
    "Design", "CA1001", Justification = "The semaphore has no wait handle, and calls may outlive their client.")]
internal sealed class RepeatSlots(TimeSpan waitMax, TimeProvider time)
{
    public const int Count = 64;
    private readonly SemaphoreSlim _free = new(Count);

    /// <summary>Waits for a slot. Returns false if none becomes free in time.</summary>
    public async Task<bool> TryTakeAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(waitMax, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            await _free.WaitAsync(either.Token).ConfigureAwait(false);
            return true;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }

    public void Release() => _free.Release();
}
