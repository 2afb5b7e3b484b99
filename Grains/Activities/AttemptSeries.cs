using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Activities;

/// <summary>Counts attempts in the last minutes or hours. A step without attempts takes no memory, and only the step
/// that is being counted has histograms.</summary>
[GenerateSerializer]
[Alias("timemachine.attempt-series")]
internal sealed class AttemptSeries
{
    [NonSerialized]
    private List<PackedStep> _steps = [];

    /// <summary>The lateness of the last step in the list, which that step's figures do not include yet.</summary>
    [Id(1)]
    private TimeHistogram _open = new();

    /// <summary>The same for durations; null for none.</summary>
    [Id(2)]
    private TimeHistogram? _openDurations;

    /// <summary>An estimate of its memory.</summary>
    public int Bytes => 96 + (_steps.Capacity * PackedStep.Bytes) + _open.Bytes + (_openDurations?.Bytes ?? 0);

    /// <summary>The steps in the form of the file.</summary>
    [Id(0)]
    internal List<Step> StoredSteps
    {
        get => _steps.ConvertAll(static step => step.Unpack());
        set => _steps = value.ConvertAll(PackedStep.Of);
    }

    public static AttemptSeries Read(WireValue value) => new()
    {
        StoredSteps = value.ListOf(0, WireRecords.ReadStep),
        _open = TimeHistogram.Read(value[1]!),
        _openDurations = value[2] is { } durations ? TimeHistogram.Read(durations) : null,
    };

    public static void Write(WireWriter writer, AttemptSeries series)
    {
        writer.Objects(0, series.StoredSteps, WireRecords.Write);
        writer.Object(1, series._open, TimeHistogram.Write);
        writer.Object(2, series._openDurations, TimeHistogram.Write);
    }

    /// <summary>Returns the higher value of each figure. For percentiles, that is an upper bound of the true value.
    /// </summary>
    public static Lateness? Highest(Lateness? one, Lateness? other) => one is null || other is null
        ? one ?? other
        : new(Math.Max(one.P50Ms, other.P50Ms), Math.Max(one.P99Ms, other.P99Ms), Math.Max(one.MaxMs, other.MaxMs));

    /// <inheritdoc cref="Highest(Lateness, Lateness)"/>
    public static AttemptDuration? Highest(AttemptDuration? one, AttemptDuration? other) => one is null || other is null
        ? one ?? other
        : new(Math.Max(one.P50Ms, other.P50Ms), Math.Max(one.P99Ms, other.P99Ms), Math.Max(one.MaxMs, other.MaxMs));

    /// <summary>Counts an attempt in a step, and keeps at most <paramref name="stepsMax"/> steps.</summary>
    public void Add(int number, int stepsMax, in CountedAttempt attempt)
    {
        if (_steps.Count == 0 || _steps[^1].Number != number)
        {
            Open(number, stepsMax);
        }

        var step = _steps[^1];
        _steps[^1] = attempt.HasSucceeded
            ? step with { Succeeded = step.Succeeded + 1 }
            : step with { Failed = step.Failed + 1 };
        if (attempt.LatenessMs is { } latenessMs)
        {
            _open.Add(latenessMs);
        }

        if (attempt.DurationMs is { } durationMs)
        {
            _openDurations ??= new TimeHistogram();
            _openDurations.Add(durationMs);
        }
    }

    /// <summary>Returns the steps with attempts among the <paramref name="count"/> that end with a number.</summary>
    public IEnumerable<Step> Read(int lastNumber, int count) => _steps
        .Select((step, index) => index == _steps.Count - 1 ? WithOpen(step.Unpack()) : step.Unpack())
        .Where(step => step.Number <= lastNumber && step.Number > lastNumber - count);

    private Step WithOpen(Step step) => step with
    {
        Lateness = Highest(step.Lateness, _open.ToLateness()),
        Duration = Highest(step.Duration, _openDurations?.ToDuration()),
    };

    /// <summary>Moves a step to the end of the list. It exists already if the clock was set back.</summary>
    private void Open(int number, int stepsMax)
    {
        if (_steps.Count > 0)
        {
            _steps[^1] = PackedStep.Of(WithOpen(_steps[^1].Unpack()));
            _open = new TimeHistogram();
            _openDurations = null;
        }

        var step = _steps.Find(known => known.Number == number) with { Number = number };
        _steps.Remove(step);
        _steps.RemoveRange(0, Math.Max(0, _steps.Count + 1 - stepsMax));
        if (_steps.Count == _steps.Capacity)
        {
            _steps.Capacity = Math.Min(stepsMax, (2 * _steps.Count) + 1);
        }

        _steps.Add(step);
    }

    /// <summary>The attempts of one minute or hour. Its number counts from 1970.</summary>
    [GenerateSerializer]
    [Immutable]
    [Alias("timemachine.attempt-step")]
    public readonly record struct Step(
        [property: Id(0)] int Number,
        [property: Id(1)] int Succeeded,
        [property: Id(2)] int Failed,
        [property: Id(3)] Lateness? Lateness,
        [property: Id(4)] AttemptDuration? Duration);

    /// <summary>A step without objects, which takes about half of the memory.</summary>
    private readonly record struct PackedStep(
        int Number,
        int Succeeded,
        int Failed,
        (int P50Ms, int P99Ms, int MaxMs)? Duration,
        (long P50Ms, long P99Ms, long MaxMs)? Lateness)
    {
        public const int Bytes = 64;

        public static PackedStep Of(Step step) => new(
            step.Number,
            step.Succeeded,
            step.Failed,
            step.Duration is { } duration ? ((int)duration.P50Ms, (int)duration.P99Ms, (int)duration.MaxMs) : null,
            step.Lateness is { } lateness ? (lateness.P50Ms, lateness.P99Ms, lateness.MaxMs) : null);

        public Step Unpack() => new(
            Number,
            Succeeded,
            Failed,
            Lateness is { } lateness ? new(lateness.P50Ms, lateness.P99Ms, lateness.MaxMs) : null,
            Duration is { } duration ? new(duration.P50Ms, duration.P99Ms, duration.MaxMs) : null);
    }
}
