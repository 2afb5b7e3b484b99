using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Activities;

/// <summary>The attempts of an hour, in a form that can be added up over the nodes.</summary>
[GenerateSerializer]
[Alias("timemachine.attempt-sum")]
internal sealed class AttemptSum
{
    [Id(0)]
    public long SucceededCount { get; set; }

    [Id(1)]
    public long FailedCount { get; set; }

    [Id(2)]
    public TimeHistogram Lateness { get; init; } = new();

    [Id(3)]
    public FailedAttempt? LastError { get; set; }

    /// <summary>Null if no attempt has a duration.</summary>
    [Id(4)]
    public TimeHistogram? Durations { get; set; }

    public void Add(AttemptSum other)
    {
        SucceededCount += other.SucceededCount;
        FailedCount += other.FailedCount;
        Lateness.Add(other.Lateness);
        if (LastError is null || other.LastError?.AtMs > LastError.AtMs)
        {
            LastError = other.LastError;
        }

        if (other.Durations is not null)
        {
            Durations ??= new TimeHistogram();
            Durations.Add(other.Durations);
        }
    }
}
