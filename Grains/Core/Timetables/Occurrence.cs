using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Timetables;

/// <summary>How an occurrence is named. Numbers are stable and append-only.</summary>
public enum OccurrenceKind : byte
{
    /// <summary>By its local time. If the clock shows that time twice, this is the first pass.</summary>
    Local = 1,

    /// <summary>By its local time, in the second pass after the clock was set back.</summary>
    Repeated = 2,

    /// <summary>By its time in UTC, because a fixed interval does not depend on a zone.</summary>
    Utc = 3,
}

/// <summary>One time of a timetable.</summary>
/// <param name="Time">The nominal time. New time-zone data may change it.</param>
/// <param name="Local">The time in the occurrence's name, which no time-zone data changes.</param>
/// <param name="Kind">The meaning of <paramref name="Local"/>.</param>
public readonly record struct Occurrence(UnixMs Time, LocalMs Local, OccurrenceKind Kind)
{
    /// <summary>Such as 2027-10-31T02:30:00, and 2027-10-31T02:30:00~2 for its second pass.</summary>
    public string Name => Kind switch
    {
        OccurrenceKind.Local => Local.ToString(),
        OccurrenceKind.Repeated => Local.ToString() + "~2",
        OccurrenceKind.Utc => Local.ToString() + "Z",
        _ => throw new InvariantViolationException($"{Kind} has no name."),
    };

    internal void Write(ByteWriter writer)
    {
        writer.VarI64(Time.Value);
        writer.VarI64(Local.Value);
        writer.U8((byte)Kind);
    }

    internal static Occurrence Read(ref ByteReader reader)
    {
        var read = new Occurrence(
            new UnixMs(Timetable.ReadMs(ref reader)),
            new LocalMs(Timetable.ReadMs(ref reader)),
            (OccurrenceKind)reader.U8());
        if (read.Kind is < OccurrenceKind.Local or > OccurrenceKind.Utc)
        {
            reader.Fail();
        }

        return read;
    }
}
