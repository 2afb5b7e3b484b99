using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Text;
using Tag = System.Collections.Generic.KeyValuePair<string, object?>;

namespace TimeMachine.Api.Metrics;

/// <summary>All series of one metric.</summary>
internal sealed class MetricFamily
{
    /// <summary>Further label sets share one series. Observable instruments limit their own series.</summary>
    private const int SeriesMax = 2_000;

    private const string OverflowLabel = "overflow=\"true\"";
    private readonly MetricName _name;
    private readonly MetricNaming _naming;
    private readonly double[] _bounds;
    private readonly bool _isObserved;
    private readonly bool _isSet;
    private readonly Lock _gate = new();
    private readonly Dictionary<string, MetricSeries> _byLabels = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<Tag[], MetricSeries> _series = new(TagsComparer.Instance);
    private readonly ConcurrentDictionary<Tag[], MetricSeries>.AlternateLookup<ReadOnlySpan<Tag>> _byTags;
    private long _reading;

    public MetricFamily(Instrument instrument, MetricName name, MetricNaming naming)
    {
        _name = name;
        _naming = naming;
        _byTags = _series.GetAlternateLookup<ReadOnlySpan<Tag>>();
        _bounds = name.Type == MetricName.Histogram ? HistogramBounds.Of(instrument) : [];
        _isObserved = instrument.IsObservable;
        _isSet = _isObserved || instrument.GetType().Name.StartsWith("Gauge", StringComparison.Ordinal);
    }

    public void Record(double value, ReadOnlySpan<Tag> tags)
    {
        var series = _byTags.TryGetValue(tags, out var known) ? known : Add(tags);
        if (_isSet)
        {
            series.Reading = _reading;
            series.Set(value);
        }
        else
        {
            series.Add(value);
        }
    }

    /// <summary>Prepares for the measurements of observable instruments.</summary>
    public void BeginReading() => _reading++;

    /// <summary>Writes all series. Series that an observable instrument no longer reports are removed.</summary>
    public void Write(StringBuilder text)
    {
        lock (_gate)
        {
            if (_isObserved)
            {
                RemoveOld();
            }

            if (_byLabels.Count == 0)
            {
                return;
            }

            var (name, type, help) = _name;
            text.Append("# HELP ").Append(name).Append(' ').Append(help).Append('\n');
            text.Append("# TYPE ").Append(name).Append(' ').Append(type).Append('\n');
            foreach (var series in _byLabels.Values)
            {
                series.Write(name, text);
            }
        }
    }

    private void RemoveOld()
    {
        foreach (var (tags, series) in _series)
        {
            if (series.Reading != _reading)
            {
                _series.TryRemove(tags, out _);
                _byLabels.Remove(series.Labels);
            }
        }
    }

    private MetricSeries Add(ReadOnlySpan<Tag> tags)
    {
        lock (_gate)
        {
            var isRoom = _isObserved || _byLabels.Count < SeriesMax;
            var labels = isRoom ? MetricName.LabelsOf(tags, _naming) : OverflowLabel;
            if (!_byLabels.TryGetValue(labels, out var series))
            {
                series = new MetricSeries(labels, _bounds);
                _byLabels.Add(labels, series);
            }

            // Many sets of tags can share one series, so they need their own limit.
            if (!_isObserved && _series.Count >= SeriesMax * 2)
            {
                _series.Clear();
            }

            if (isRoom)
            {
                _byTags[tags] = series;
            }

            return series;
        }
    }
}
