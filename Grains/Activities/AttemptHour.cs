namespace TimeMachine.Grains.Activities;

/// <summary>The attempts of a route or a database in the last hour. Minutes are counted since 1970.</summary>
[GenerateSerializer]
[Alias("timemachine.attempt-hour")]
internal sealed class AttemptHour
{
    public const int Minutes = 60;

    /// <summary>To save memory, a histogram covers ten minutes. So percentiles cover the last 50 to 60 minutes.
    /// </summary>
    private const int SliceMinutes = 10;

    private const int Slices = Minutes / SliceMinutes;
    [Id(0)]
    private (int Slice, TimeHistogram? Values)[] _lateness = new (int, TimeHistogram?)[Slices];

    /// <summary>Null until an attempt has a duration. The files of older versions have none.</summary>
    [Id(3)]
    private (int Slice, TimeHistogram? Values)[]? _durations;

    /// <summary>The minute of the last attempt; 0 for none.</summary>
    [Id(1)]
    public int LastMinute { get; private set; }

    [Id(2)]
    public AttemptSeries Series { get; init; } = new();

    /// <summary>An estimate of its memory.</summary>
    public int Bytes => 48 + Series.Bytes + BytesOf(_lateness) + BytesOf(_durations);

    public static int MinuteOf(long unixMs) => (int)(unixMs / TimeSpan.MillisecondsPerMinute);

    public static AttemptHour Read(WireValue value) => new()
    {
        _lateness = [.. value.ListOf(0, ReadSlice)],
        LastMinute = value.IntOf(1),
        Series = AttemptSeries.Read(value[2]!),
        _durations = value[3] is null ? null : [.. value.ListOf(3, ReadSlice)],
    };

    public static void Write(WireWriter writer, AttemptHour hour)
    {
        writer.Objects(0, hour._lateness, WriteSlice);
        writer.Number(1, hour.LastMinute);
        writer.Object(2, hour.Series, AttemptSeries.Write);
        writer.Objects(3, hour._durations, WriteSlice);
    }

    /// <summary>Whether the last attempt is outside the hour. It is in the future if the clock was set back.</summary>
    public bool IsIdle(int minute) => Math.Abs(minute - LastMinute) >= Minutes;

    public void Add(int minute, in CountedAttempt attempt)
    {
        LastMinute = minute;
        Series.Add(minute, Minutes, attempt);
        if (attempt.LatenessMs is { } latenessMs)
        {
            HistogramOf(_lateness, minute).Add(latenessMs);
        }

        if (attempt.DurationMs is { } durationMs)
        {
            _durations ??= new (int, TimeHistogram?)[Slices];
            HistogramOf(_durations, minute).Add(durationMs);
        }
    }

    /// <summary>Adds up the hour that ends with a minute.</summary>
    public AttemptSum Sum(int lastMinute)
    {
        var sum = new AttemptSum { Lateness = SumOf(_lateness, lastMinute), Durations = SumOf(_durations, lastMinute) };
        foreach (var step in Series.Read(lastMinute, Minutes))
        {
            sum.SucceededCount += step.Succeeded;
            sum.FailedCount += step.Failed;
        }

        return sum;
    }

    private static (int Slice, TimeHistogram? Values) ReadSlice(WireValue value) =>
        (value.IntOf(1), value[2] is { } values ? TimeHistogram.Read(values) : null);

    private static void WriteSlice(WireWriter writer, (int Slice, TimeHistogram? Values) slice)
    {
        writer.Number(1, slice.Slice);
        writer.Object(2, slice.Values, TimeHistogram.Write);
    }

    private static int BytesOf((int Slice, TimeHistogram? Values)[]? slices)
    {
        var bytes = 0;
        foreach (var (_, values) in slices ?? [])
        {
            bytes += 20 + (values?.Bytes ?? 0);
        }

        return bytes;
    }

    private static TimeHistogram HistogramOf((int Slice, TimeHistogram? Values)[] slices, int minute)
    {
        var number = minute / SliceMinutes;
        ref var slice = ref slices[number % Slices];
        if (slice.Slice != number || slice.Values is null)
        {
            slice.Slice = number;
            slice.Values = new TimeHistogram();
        }

        return slice.Values;
    }

    private static TimeHistogram SumOf((int Slice, TimeHistogram? Values)[]? slices, int lastMinute)
    {
        var sum = new TimeHistogram();
        foreach (var (number, values) in slices ?? [])
        {
            if (values is not null && (lastMinute / SliceMinutes) - number is >= 0 and < Slices)
            {
                sum.Add(values);
            }
        }

        return sum;
    }
}
