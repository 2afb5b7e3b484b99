using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Timetables;

/// <summary>Separates the occurrences that have been handled from those to come.</summary>
/// <remarks>
/// The cursor holds local times. A single instant would not be enough:
/// <list type="number">
/// <item>A daily job for 09:00 runs at 08:00 UTC.</item>
/// <item>New time-zone data says that 09:00 is 09:00 UTC on this day.</item>
/// <item>That is after 08:00 UTC, so the job runs again.</item>
/// </list>
/// Within a pass, local times only increase. So two comparisons decide whether a name is new, whatever the data.
/// </remarks>
/// <param name="Since">The timetable has no occurrence at or before this time.</param>
/// <param name="Time">The latest nominal time that has been handled.</param>
/// <param name="Local">The latest local time that has been handled in a first pass.</param>
/// <param name="Repeated">The latest local time that has been handled in a second pass.</param>
public readonly record struct TimetableCursor(
    UnixMs Since, UnixMs Time = default, LocalMs Local = default, LocalMs Repeated = default)
{
    /// <summary>The later of <see cref="Since"/> and <see cref="Time"/>.</summary>
    public UnixMs Reached => Time > Since ? Time : Since;

    /// <summary>Returns whether an occurrence has not been handled yet.</summary>
    public bool IsBefore(Occurrence occurrence) => occurrence.Time > Since && occurrence.Kind switch
    {
        OccurrenceKind.Local => occurrence.Local.Value > Local.Value,
        OccurrenceKind.Repeated => occurrence.Local.Value > Repeated.Value,
        _ => occurrence.Time > Time,
    };

    public TimetableCursor After(Occurrence occurrence) => new(
        Since,
        occurrence.Time > Time ? occurrence.Time : Time,
        occurrence.Kind == OccurrenceKind.Local ? occurrence.Local : Local,
        occurrence.Kind == OccurrenceKind.Repeated ? occurrence.Local : Repeated);

    internal void Write(ByteWriter writer)
    {
        writer.VarI64(Since.Value);
        writer.VarI64(Time.Value);
        writer.VarI64(Local.Value);
        writer.VarI64(Repeated.Value);
    }

    internal static TimetableCursor Read(ref ByteReader reader) => new(
        new UnixMs(Timetable.ReadMs(ref reader)),
        new UnixMs(Timetable.ReadMs(ref reader)),
        new LocalMs(Timetable.ReadMs(ref reader)),
        new LocalMs(Timetable.ReadMs(ref reader)));
}
