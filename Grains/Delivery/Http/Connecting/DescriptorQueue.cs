using System.Diagnostics.CodeAnalysis;

namespace TimeMachine.Grains.Delivery.Http;

/// <summary>Lets new connections wait for a file descriptor. Only the first in the queue looks for one, and closes idle
/// connections to get it.</summary>
[SuppressMessage("Design", "CA1001", Justification = "Attempts may outlive the sender, and no wait handle is used.")]
internal sealed class DescriptorQueue(Func<bool> hasDescriptor, IdleConnections idle, TimeProvider time)
{
    /// <summary>A waiting job holds its claim, so it can be neither cancelled nor moved.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    private readonly SemaphoreSlim _turn = new(1);

    /// <returns>False if no descriptor has become free in time.</returns>
    public async ValueTask<bool> TryWaitAsync()
    {
        if (hasDescriptor())
        {
            return true;
        }

        using var timeout = new CancellationTokenSource(WaitMax, time);
        try
        {
            await _turn.WaitAsync(timeout.Token).ConfigureAwait(false);
            await FreeOneAsync(timeout.Token).ConfigureAwait(false);
            return true;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    private async Task FreeOneAsync(CancellationToken token)
    {
        try
        {
            while (!hasDescriptor())
            {
                if (!idle.TryCloseOne())
                {
                    await Task.Delay(Pause, time, token).ConfigureAwait(false);
                }
            }
        }
        finally
        {
            _turn.Release();
        }
    }
}
