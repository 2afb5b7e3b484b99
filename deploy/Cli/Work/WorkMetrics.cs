using System.Diagnostics.Metrics;
using System.Text;
using Tag = System.Collections.Generic.KeyValuePair<string, object?>;

namespace TimeMachine.Cli.Work;

/// <summary>Sums up the measurements of the worker, and writes them in the text format of Prometheus. The labels have
/// no jobs, so there are only a few series. Thread-safe.</summary>
internal sealed class WorkMetrics : IDisposable
{
    private const string RouteTag = "messaging.destination.name";

    private readonly bool _showsRoute;
    private readonly MeterListener _listener = new();
    private readonly Dictionary<(string Header, string Series), double> _sums = [];

    public WorkMetrics(bool showsRoute)
    {
        _showsRoute = showsRoute;
        _listener.InstrumentPublished = static (instrument, listener) =>
        {
            if (instrument.Meter.Name == JobWorker.TelemetryName)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        _listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) => Record(instrument, value, tags));
        _listener.SetMeasurementEventCallback<double>((instrument, value, tags, _) => Record(instrument, value, tags));
        _listener.Start();
    }

    public string Write()
    {
        var text = new StringBuilder();
        lock (_sums)
        {
            foreach (var metric in _sums.GroupBy(static sum => sum.Key.Header))
            {
                text.Append(metric.Key);
                foreach (var (key, value) in metric)
                {
                    text.Append(CultureInfo.InvariantCulture, $"{key.Series} {value}\n");
                }
            }
        }

        return text.ToString();
    }

    public void Dispose() => _listener.Dispose();

    private void Record(Instrument instrument, double value, ReadOnlySpan<Tag> tags)
    {
        var (suffix, type) = instrument switch
        {
            Counter<long> => ("_total", "counter"),
            Histogram<double> => ("_seconds", "summary"),
            _ => ("", "gauge"),
        };
        var name = instrument.Name.Replace('.', '_') + suffix;
        var header = $"# HELP {name} {instrument.Description}\n# TYPE {name} {type}\n";
        var shown = tags.ToArray().Where(tag => _showsRoute || tag.Key != RouteTag);
        var labels = $"{{{string.Join(',', shown.Select(LabelOf))}}}";
        if (instrument is Histogram<double>)
        {
            Add((header, $"{name}_sum{labels}"), value);
            Add((header, $"{name}_count{labels}"), 1);
        }
        else
        {
            Add((header, name + labels), value);
        }
    }

    private void Add((string Header, string Series) key, double value)
    {
        lock (_sums)
        {
            _sums[key] = _sums.GetValueOrDefault(key) + value;
        }
    }

    private static string LabelOf(Tag tag)
    {
        var value = new StringBuilder($"{tag.Value}").Replace(@"\", @"\\").Replace("\"", "\\\"").Replace("\n", @"\n");
        return $"{tag.Key.Replace('.', '_')}=\"{value}\"";
    }
}
