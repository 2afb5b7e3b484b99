using System.Diagnostics.Metrics;
using System.Threading.Channels;

/// <summary>Observes the completed HTTP requests of the applications in this process.</summary>
class Requests : IDisposable
{
    /// <summary>Identifies the application that started the current task.</summary>
    public static readonly AsyncLocal<Application?> Sender = new();

    private readonly MeterListener _listener = new();
    private volatile Channel<Application?>? _senders;

    public Requests()
    {
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Name == "http.client.request.duration")
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        _listener.SetMeasurementEventCallback<double>((_, _, _, _) => _senders?.Writer.TryWrite(Sender.Value));
        _listener.Start();
    }

    /// <summary>Counts the requests of one application until another has completed a given number of them.</summary>
    public async Task<int> CountAsync(Application sender, Application whileOf, int count)
    {
        var senders = Channel.CreateUnbounded<Application?>();
        var seen = new List<Application?>();
        _senders = senders;
        while (seen.Count(one => one == whileOf) < count)
        {
            seen.Add(await senders.Reader.ReadAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(2)));
        }

        return seen.Count(one => one == sender);
    }

    public void Dispose() => _listener.Dispose();
}
