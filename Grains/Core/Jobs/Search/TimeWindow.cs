using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Search;

/// <summary>A range of times that includes its start and excludes its end. Both lie within <see cref="Always"/>.
/// </summary>
public readonly record struct TimeWindow(UnixMs From, UnixMs To)
{
    /// <summary>Contains every time that a job can have.</summary>
    public static TimeWindow Always { get; } = new(default, new UnixMs(1L << 60));

    public bool Contains(UnixMs time) => time >= From && time < To;

    internal static TimeWindow Read(ref ByteReader reader)
    {
        var window = new TimeWindow(reader.Time(), reader.Time());
        if (window.From < Always.From || window.From > window.To || window.To > Always.To)
        {
            reader.Fail();
        }

        return window;
    }

    internal void Write(ByteWriter writer)
    {
        writer.VarI64(From.Value);
        writer.VarI64(To.Value);
    }
}
