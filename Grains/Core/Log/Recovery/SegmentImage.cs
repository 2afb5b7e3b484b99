namespace TimeMachine.Core.Log;

/// <summary>The content of a segment file at startup, already synced by the caller. Slots are numbered from 0. A file
/// shorter than the segment size counts as truncated.</summary>
public readonly record struct SegmentImage(int Slot, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>The ranges that could not be read. They are zeros in <see cref="Bytes"/>.</summary>
    public IReadOnlyList<(int Offset, int Length)> BadSectors { get => field ?? []; init; }
}
