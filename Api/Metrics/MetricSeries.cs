using System.Globalization;
using System.Text;

namespace TimeMachine.Api.Metrics;

/// <summary>The values of an instrument for one set of labels. Thread-safe.</summary>
/// <param name="labels">The labels as text, without braces.</param>
/// <param name="bounds">The upper bounds of a histogram's buckets, ascending; empty for other instruments.</param>
internal sealed class MetricSeries(string labels, double[] bounds)
{
    private readonly long[] _buckets = bounds.Length == 0 ? [] : new long[bounds.Length + 1];

    /// <summary>The value, or the sum of a histogram.</summary>
    private double _value;

    public string Labels => labels;

    /// <summary>The reading in which an observable instrument last reported this series.</summary>
    public long Reading { get; set; }

    public void Set(double value) => Volatile.Write(ref _value, value);

    /// <summary>Adds to the value. For a histogram, records a measurement.</summary>
    public void Add(double value)
    {
        if (_buckets.Length > 0)
        {
            var place = Array.BinarySearch(bounds, value);
            Interlocked.Increment(ref _buckets[place < 0 ? ~place : place]);
        }

        var seen = Volatile.Read(ref _value);
        while (Interlocked.CompareExchange(ref _value, seen + value, seen) is var now && now != seen)
        {
            seen = now;
        }
    }

    public void Write(string name, StringBuilder text)
    {
        if (_buckets.Length == 0)
        {
            WriteLine(text, name, labels, Volatile.Read(ref _value));
            return;
        }

        var count = 0L;
        for (var i = 0; i < _buckets.Length; i++)
        {
            count += Volatile.Read(ref _buckets[i]);
            var bound = $"le=\"{TextOf(i < bounds.Length ? bounds[i] : double.PositiveInfinity)}\"";
            WriteLine(text, name + "_bucket", labels.Length == 0 ? bound : $"{labels},{bound}", count);
        }

        WriteLine(text, name + "_sum", labels, Volatile.Read(ref _value));
        WriteLine(text, name + "_count", labels, count);
    }

    private static void WriteLine(StringBuilder text, string name, string labels, double value)
    {
        text.Append(name);
        if (labels.Length > 0)
        {
            text.Append('{').Append(labels).Append('}');
        }

        text.Append(' ').Append(TextOf(value)).Append('\n');
    }

    private static string TextOf(double value) => double.IsPositiveInfinity(value) ? "+Inf"
        : double.IsNegativeInfinity(value) ? "-Inf"
        : value.ToString(CultureInfo.InvariantCulture);
}
