namespace TimeMachine.Orleans;

/// <summary>A grain's handle of a reminder. Grains may store it, and release 0.2.0 stored only the name.</summary>
[GenerateSerializer, Immutable, Alias("timemachine.reminder")]
internal sealed record Reminder(string ReminderName) : IGrainReminder
{
    /// <summary>The grain that registered it.</summary>
    [Id(0)]
    public string? Grain { get; init; }

    /// <summary>The <see cref="ReminderMeta.Timing"/> of the registration, which an import and an export keep.
    /// </summary>
    [Id(1)]
    public string? Timing { get; init; }

    /// <summary>The version of the schedule, so that a removal needs no read; null if release 0.5.0 made the handle.
    /// </summary>
    [Id(2)]
    public long? Version { get; init; }

    public static Reminder Of(StoredReminder stored) =>
        new(stored.Meta.Name) { Grain = stored.Meta.Grain, Timing = stored.Meta.Timing, Version = stored.Version };
}
