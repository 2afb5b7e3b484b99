namespace TimeMachine.Grains.Activities;

/// <summary>The attempts of a route or a database in the last hour. Minutes are counted since 1970.</summary>
internal sealed class AttemptHour
{
    public const int Minutes = 60;

    /// <summary>To save memory, a histogram covers ten minutes. So lateness is known for the last 50 to 60 minutes.
    /// </summary>
    private const int SliceMinutes = 10;

    private const int Slices = Minutes / SliceMinutes;
    private readonly (int Minute, int Succeeded, int Failed)[] _minutes = new (int, int, int)[Minutes];
    private readonly (int Slice, LatenessHistogram? Lateness)[] _slices = new (int, LatenessHistogram?)[Slices];
    private int _lastMinute;

    public static int MinuteOf(long unixMs) => (int)(unixMs / TimeSpan.MillisecondsPerMinute);

    /// <summary>Whether the last attempt is outside the hour. It is in the future if the clock was set back.</summary>
    public bool IsIdle(int minute) => Math.Abs(minute - _lastMinute) >= Minutes;

    /// <summary>Counts an attempt. Its lateness is null if it had no connection.</summary>
    public void Add(int minute, bool hasSucceeded, long? latenessMs)
    {
        _lastMinute = minute;
        var (succeeded, failed) = CountsAt(minute);
        _minutes[minute % Minutes] = hasSucceeded ? (minute, succeeded + 1, failed) : (minute, succeeded, failed + 1);
        if (latenessMs is { } lateMs)
        {
            var number = minute / SliceMinutes;
            ref var slice = ref _slices[number % Slices];
            slice = (number, (slice.Slice == number ? slice.Lateness : null) ?? new LatenessHistogram());
            slice.Lateness!.Add(lateMs);
        }
    }

    public (int Succeeded, int Failed) CountsAt(int minute) =>
        _minutes[minute % Minutes] is var slot && slot.Minute == minute ? (slot.Succeeded, slot.Failed) : default;

    /// <summary>Adds up the hour that ends with a minute.</summary>
    public AttemptSum Sum(int lastMinute)
    {
        var sum = new AttemptSum();
        for (var minute = lastMinute - Minutes + 1; minute <= lastMinute; minute++)
        {
            var (succeeded, failed) = CountsAt(minute);
            sum.SucceededCount += succeeded;
            sum.FailedCount += failed;
        }

        foreach (var (number, lateness) in _slices)
        {
            if (lateness is not null && (lastMinute / SliceMinutes) - number is >= 0 and < Slices)
            {
                sum.Lateness.Add(lateness);
            }
        }

        return sum;
    }
}
