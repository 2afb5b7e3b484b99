namespace TimeMachine.Orleans;

/// <summary>A grain's handle of a reminder. Grains may store it.</summary>
[GenerateSerializer, Immutable, Alias("timemachine.reminder")]
internal sealed record Reminder(string ReminderName) : IGrainReminder;

/// <summary>The meta of a reminder's schedule, and so of its ticks.</summary>
internal sealed record ReminderMeta(string Grain, string Name, DateTimeOffset First, TimeSpan Period);
