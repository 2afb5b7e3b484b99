namespace TimeMachine.Core.Triggering;

/// <summary>The state of a group's sweep. Each pass scans the due index from the watermark to the present.</summary>
internal sealed class SweepState
{
    public ScanCursor Cursor { get; } = new(default);

    /// <summary>Whether a pass has begun, and has pages left to read.</summary>
    public bool IsInPass { get; set; }

    /// <summary>The end of the pass's range, exclusive.</summary>
    public UnixMs To { get; set; }

    /// <summary>Jobs that are due after this time are not late. The pass only checks whether any exist.</summary>
    public UnixMs Until { get; set; }

    /// <summary>Whether nothing changed since the last pass. If no job is due soon, the next one can wait.</summary>
    public bool IsCalm { get; set; }

    /// <summary>The due time of the first waiting job that the pass found; null if it found none.</summary>
    public UnixMs? FirstFound { get; set; }

    /// <summary>The earliest due time of the jobs that began to wait during the pass; or null.</summary>
    public UnixMs? Lowered { get; set; }

    /// <summary>The applied index at which the first page was read.</summary>
    public LogIndex? AsOf { get; set; }

    /// <summary>The previous pass's <see cref="AsOf"/>. Jobs written up to this index must be known by now.</summary>
    public LogIndex KnownThrough { get; set; }

    /// <summary>See <see cref="Jobs.JobStateMachine.NumbersAhead"/>.</summary>
    public long NumbersAhead { get; set; }

    /// <summary>Whether a job was deliberately dropped from memory since the last pass began. Jobs that the sweep finds
    /// then do not count as missed.</summary>
    public bool HasForgotten { get; set; } = true;

    /// <summary>Whether this pass counts the jobs that it finds as missed.</summary>
    public bool Counts { get; set; }

    public MonoMs NextAt { get; set; }

    /// <summary>Whether an entry was applied since the last pass began.</summary>
    public bool HasChanged { get; set; } = true;
}
