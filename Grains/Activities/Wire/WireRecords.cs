using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Activities;

/// <summary>The records of the contract in the file of the history. A field has the number of its <c>[Id]</c>.
/// </summary>
internal static class WireRecords
{
    public static PastAttempt ReadAttempt(WireValue value) => new(
        value.LongOf(0), value.IntOf(1), value.TextOf(2), value.TextOf(3), value.TextOf(4)!, value.TextOf(5)!);

    public static void Write(WireWriter writer, PastAttempt attempt)
    {
        writer.BeginRecord();
        writer.Number(0, attempt.AtMs);
        writer.Number(1, attempt.Status);
        writer.Text(2, attempt.Error);
        writer.Text(3, attempt.Message);
        writer.Text(4, attempt.Collection);
        writer.Text(5, attempt.JobId);
    }

    public static RouteEvent ReadEvent(WireValue value) =>
        new(value.LongOf(0), (RouteEventKind)value.IntOf(1), value.LongOf(2));

    public static void Write(WireWriter writer, RouteEvent happened) =>
        WriteNumbers(writer, happened.AtMs, (long)happened.Kind, happened.Version);

    public static AttemptSeries.Step ReadStep(WireValue value) => new(
        value.IntOf(0),
        value.IntOf(1),
        value.IntOf(2),
        value[3] is { } late ? new Lateness(late.LongOf(0), late.LongOf(1), late.LongOf(2)) : null,
        value[4] is { } took ? new AttemptDuration(took.LongOf(0), took.LongOf(1), took.LongOf(2)) : null);

    public static void Write(WireWriter writer, AttemptSeries.Step step)
    {
        WriteNumbers(writer, step.Number, step.Succeeded, step.Failed);
        writer.Object(3, step.Lateness, static (to, late) => WriteNumbers(to, late.P50Ms, late.P99Ms, late.MaxMs));
        writer.Object(4, step.Duration, static (to, took) => WriteNumbers(to, took.P50Ms, took.P99Ms, took.MaxMs));
    }

    private static void WriteNumbers(WireWriter writer, long first, long second, long third)
    {
        writer.BeginRecord();
        writer.Number(0, first);
        writer.Number(1, second);
        writer.Number(2, third);
    }
}
