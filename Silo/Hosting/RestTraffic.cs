namespace TimeMachine.Silo.Hosting;

/// <summary>Keeps the HTTP port of a stopping node open while requests still arrive. A load balancer needs a moment to
/// notice that the node is not ready, and a request on a connection that closes has an unknown outcome.</summary>
internal sealed class RestTraffic(TimeProvider time)
{
    /// <summary>The traffic has ended after this time without a request.</summary>
    private static readonly TimeSpan Quiet = TimeSpan.FromMilliseconds(100);

    /// <summary>The port closes after this time, even if requests still arrive.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(2);

    private long _lastRequestAt;

    /// <summary>Records the time of a request. Probes are ignored, because they continue during a stop.</summary>
    public void Note(PathString path)
    {
        if (path.Value is not ("/readyz" or "/livez" or "/health" or "/metrics"))
        {
            Volatile.Write(ref _lastRequestAt, time.GetTimestamp());
        }
    }

    /// <summary>Waits until the traffic has ended. The token ends the wait without an error.</summary>
    public async Task WaitUntilQuietAsync(CancellationToken cancellation)
    {
        var begun = time.GetTimestamp();
        while (Volatile.Read(ref _lastRequestAt) is not 0 and var last && time.GetElapsedTime(last) < Quiet
            && time.GetElapsedTime(begun) < WaitMax && !cancellation.IsCancellationRequested)
        {
            await Task.Delay(Quiet, time, CancellationToken.None);
        }
    }
}
