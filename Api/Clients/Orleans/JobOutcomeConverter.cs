namespace TimeMachine.Orleans;

/// <summary>Lets a grain return a <see cref="JobOutcome"/>, whose package does not know Orleans.</summary>
[RegisterConverter]
internal sealed class JobOutcomeConverter : IConverter<JobOutcome, JobOutcomeSurrogate>
{
    public JobOutcome ConvertFromSurrogate(in JobOutcomeSurrogate surrogate)
    {
        var outcome = surrogate switch
        {
            { IsNever: true } => JobOutcome.Never,
            { IsDeclined: true } => JobOutcome.Decline,
            { IsPostponed: true, Delay: { } delay } => JobOutcome.Postpone(delay),
            { Delay: { } delay } => JobOutcome.RetryAfter(delay),
            { IsDone: true } => JobOutcome.Done,
            _ => throw new InvalidOperationException("A silo of a later version has returned an unknown outcome."),
        };
        return surrogate.Reason is { } reason ? outcome.Because(reason) : outcome;
    }

    public JobOutcomeSurrogate ConvertToSurrogate(in JobOutcome value) =>
        new(value.IsDone, value.IsNever, value.IsDeclined, value.IsPostponed, value.Delay, value.Reason);
}

/// <summary>A <see cref="JobOutcome"/> on its way between silos.</summary>
[GenerateSerializer, Immutable, Alias("timemachine.job-outcome")]
internal readonly record struct JobOutcomeSurrogate(
    bool IsDone, bool IsNever, bool IsDeclined, bool IsPostponed, TimeSpan? Delay, string? Reason);
