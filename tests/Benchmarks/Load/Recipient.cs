using System.Collections;
using System.Net;
using System.Net.Sockets;

namespace TimeMachine.Benchmarks.Load;

/// <summary>Accepts the webhooks of numbered jobs, and measures their lateness by this machine's wall clock.</summary>
internal sealed class Recipient : IDisposable
{
    private static readonly byte[] Accepted = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"u8.ToArray();
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan SilenceMax = TimeSpan.FromMinutes(2);
    private readonly TcpListener _listener;
    private readonly BitArray _arrived;
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _ending = new();

    /// <summary>Listens on a free port.</summary>
    /// <param name="address">An IP address of this machine.</param>
    /// <param name="jobCount">The number of expected jobs. The meta of each has <c>n</c>, its number from 1.</param>
    public Recipient(string address, int jobCount)
    {
        _arrived = new BitArray(jobCount);
        _listener = new TcpListener(IPAddress.Parse(address), 0);
        _listener.Start();
        _ = AcceptAsync(_ending.Token);
    }

    public Uri Url => new($"http://{_listener.LocalEndpoint}/");

    /// <summary>Returns a job's index, given the <c>n</c> of its meta and its trigger time in ms since 1970.</summary>
    public Func<long, long, long> IndexOf { get; init; } = static (number, _) => number - 1;

    /// <summary>The time from each job's trigger time to its first request.</summary>
    public Latencies Lateness { get; } = new();

    /// <summary>The recipient of a herd that is sent at the same time; null if there is none.</summary>
    public Recipient? Herd { get; set; }

    /// <summary>The lateness of those jobs that were due before the last job of the herd arrived.</summary>
    public Latencies LatenessBesideHerd { get; } = new();

    /// <summary>When the latest job arrived, in ms since 1970.</summary>
    public long LastArrivalMs { get; private set; }

    public int EarlyCount { get; private set; }

    public int RepeatCount { get; private set; }

    public long MissingCount => _arrived.Length - Lateness.Count;

    /// <summary>Waits until all jobs have arrived, or none has for two minutes.</summary>
    public async Task WaitAsync()
    {
        for (var silence = TimeSpan.Zero; MissingCount > 0 && silence < SilenceMax;)
        {
            var before = MissingCount;
            await Task.Delay(Pause);
            silence = MissingCount == before ? silence + Pause : TimeSpan.Zero;
        }
    }

    public void Dispose()
    {
        _ending.Cancel();
        _listener.Dispose();
        _ending.Dispose();
    }

    private async Task AcceptAsync(CancellationToken ending)
    {
        while (true)
        {
            var socket = await _listener.AcceptSocketAsync(ending);
            _ = Task.Run(() => ServeAsync(socket, ending), CancellationToken.None);
        }
    }

    private async Task ServeAsync(Socket socket, CancellationToken ending)
    {
        socket.NoDelay = true;
        await using var stream = new NetworkStream(socket, ownsSocket: true);
        await using var closing = ending.Register(socket.Dispose);
        var reader = new HttpReader(stream);
        try
        {
            while (await reader.TryReadAsync())
            {
                Record(reader);
                await stream.WriteAsync(Accepted, CancellationToken.None);
            }
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException)
        {
            // The node was killed, or the measurement has ended. A job that never arrives counts as missing.
            return;
        }
    }

    private void Record(HttpReader request)
    {
        var now = TimeProvider.System.GetUtcNow();
        var dueMs = HttpReader.NumberAfter(request.Head, "\nTime-Machine-Trigger-Time: "u8);
        var index = (int)IndexOf(HttpReader.NumberAfter(request.Body, "\"n\":"u8), dueMs);
        if (index < 0 || index >= _arrived.Length)
        {
            return;
        }

        var lateness = now - DateTimeOffset.FromUnixTimeMilliseconds(dueMs);
        lock (_gate)
        {
            if (_arrived[index])
            {
                RepeatCount++;
                return;
            }

            _arrived[index] = true;
            EarlyCount += lateness < TimeSpan.Zero ? 1 : 0;
            LastArrivalMs = now.ToUnixTimeMilliseconds();
            if (Herd is { } herd && (herd.MissingCount > 0 || dueMs <= herd.LastArrivalMs))
            {
                LatenessBesideHerd.Record(lateness);
            }

            Lateness.Record(lateness);
        }
    }
}
