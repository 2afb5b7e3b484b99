using System.Diagnostics.Metrics;
using System.Threading.Channels;

/// <summary>Sees the port of each request that an HTTP client of this process begins.</summary>
class Requests : IDisposable
{
    private readonly MeterListener _listener = new();
    private volatile Channel<int>? _ports;

    public Requests()
    {
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Name == "http.client.active_requests")
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        _listener.SetMeasurementEventCallback<long>((_, change, tags, _) =>
        {
            if (change > 0)
            {
                _ports?.Writer.TryWrite((int)tags.ToArray().Single(tag => tag.Key == "server.port").Value!);
            }
        });
        _listener.Start();
    }

    /// <summary>Counts the requests to one port until another has had a given number.</summary>
    public async Task<int> CountAsync(int port, int whileOf, int count)
    {
        var ports = Channel.CreateUnbounded<int>();
        var seen = new List<int>();
        _ports = ports;
        while (seen.Count(one => one == whileOf) < count)
        {
            seen.Add(await ports.Reader.ReadAsync());
        }

        return seen.Count(one => one == port);
    }

    public void Dispose() => _listener.Dispose();
}
