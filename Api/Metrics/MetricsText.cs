using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Text;
using Tag = System.Collections.Generic.KeyValuePair<string, object?>;

namespace TimeMachine.Api.Metrics;

/// <summary>Collects measurements, and writes them in the text format of Prometheus.</summary>
/// <remarks>https://prometheus.io/docs/instrumenting/exposition_formats</remarks>
public sealed class MetricsText : IDisposable
{
    private readonly MeterListener _listener = new();
    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<string, MetricFamily> _families = new(StringComparer.Ordinal);
    private readonly MetricNaming _naming;

    /// <summary>Starts collecting the instruments that <paramref name="isShown"/> accepts.</summary>
    public MetricsText(MetricNaming naming, Func<Instrument, bool> isShown)
    {
        _naming = naming;
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (isShown(instrument))
            {
                listener.EnableMeasurementEvents(instrument, FamilyOf(instrument));
            }
        };
        _listener.SetMeasurementEventCallback<double>(static (_, value, tags, family) => Record(family, value, tags));
        _listener.SetMeasurementEventCallback<float>(static (_, value, tags, family) => Record(family, value, tags));
        _listener.SetMeasurementEventCallback<long>(static (_, value, tags, family) => Record(family, value, tags));
        _listener.SetMeasurementEventCallback<int>(static (_, value, tags, family) => Record(family, value, tags));
        _listener.SetMeasurementEventCallback<short>(static (_, value, tags, family) => Record(family, value, tags));
        _listener.SetMeasurementEventCallback<byte>(static (_, value, tags, family) => Record(family, value, tags));
        _listener.SetMeasurementEventCallback<decimal>(
            static (_, value, tags, family) => Record(family, (double)value, tags));
        _listener.Start();
    }

    /// <summary>Returns all metrics that have a value.</summary>
    /// <param name="failure">The exceptions of observable instruments, which are missing in the text; or null.</param>
    public string Write(out AggregateException? failure)
    {
        lock (_gate)
        {
            failure = null;
            foreach (var (_, family) in _families)
            {
                family.BeginReading();
            }

            try
            {
                _listener.RecordObservableInstruments();
            }
            catch (AggregateException error)
            {
                failure = error;
            }

            var text = new StringBuilder();
            foreach (var (_, family) in _families.OrderBy(static family => family.Key, StringComparer.Ordinal))
            {
                family.Write(text);
            }

            return text.ToString();
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _listener.Dispose();

    private static void Record(object? family, double value, ReadOnlySpan<Tag> tags) =>
        ((MetricFamily)family!).Record(value, tags);

    /// <summary>Instruments of the same name share a metric: a process may have several meters of one name.</summary>
    private MetricFamily FamilyOf(Instrument instrument)
    {
        var name = MetricName.Of(instrument, _naming);
        return _families.GetOrAdd(name.Name, _ => new MetricFamily(instrument, name, _naming));
    }
}
