using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Loop;

/// <summary>How far a <see cref="DiskPass"/> is. A restart continues from here.</summary>
/// <remarks>The times are monotonic, so that a step of the wall clock does not affect a running node. Only the stored
/// form uses the wall clock. Format: docs/formats/scrub.md.</remarks>
internal sealed record PassProgress
{
    /// <summary>The value of <see cref="Group"/> after the last store.</summary>
    public const int Log = int.MaxValue;

    public bool IsRunning { get; init; }

    /// <summary>Whether the latest pass has skipped a store or the log, so that it does not count.</summary>
    public bool HasGap { get; init; }

    /// <summary>The number of the group whose store is next.</summary>
    public int Group { get; init; }

    public ScrubPlace Place { get; init; }

    /// <summary>When the latest pass began.</summary>
    public MonoMs BegunAt { get; init; }

    /// <summary>When the last complete pass began.</summary>
    public MonoMs LastBegunAt { get; init; }

    /// <summary>When the last complete pass ended.</summary>
    public MonoMs LastEndedAt { get; init; }

    /// <summary>A time in the future shows that the clock was wrong. It is read as <paramref name="unknown"/>.
    /// </summary>
    public static PassProgress Read(ref ByteReader reader, (MonoMs Mono, UnixMs Wall) now, MonoMs unknown)
    {
        return new PassProgress
        {
            IsRunning = reader.Bool(),
            HasGap = reader.Bool(),
            Group = (int)reader.U32(),
            Place = new ScrubPlace(reader.I64(), reader.I64()),
            BegunAt = MonoOf(reader.I64()),
            LastBegunAt = MonoOf(reader.I64()),
            LastEndedAt = MonoOf(reader.I64()),
        };

        MonoMs MonoOf(long wall) => wall <= now.Wall.Value ? now.Mono - (now.Wall.Value - wall) : unknown;
    }

    public void Write(ByteWriter writer, (MonoMs Mono, UnixMs Wall) now)
    {
        writer.Bool(IsRunning);
        writer.Bool(HasGap);
        writer.U32((uint)Group);
        writer.I64(Place.Segment);
        writer.I64(Place.Offset);
        writer.I64(now.Wall.Value - (now.Mono - BegunAt));
        writer.I64(now.Wall.Value - (now.Mono - LastBegunAt));
        writer.I64(now.Wall.Value - (now.Mono - LastEndedAt));
    }
}
