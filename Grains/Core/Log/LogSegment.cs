namespace TimeMachine.Core.Log;

/// <summary>A segment in use.</summary>
internal sealed class LogSegment(int slot, uint epoch, LogPosition previous, int segmentBytes)
{
    public int Slot { get; } = slot;

    public uint Epoch { get; } = epoch;

    /// <summary>The end of the segment before it.</summary>
    public LogPosition Previous { get; } = previous;

    /// <summary>The offset after the last batch, in bytes.</summary>
    public int EndOffset { get; set; } = LogFormat.BlockBytes;

    /// <summary>How many more bytes fit.</summary>
    public int RoomBytes => segmentBytes - EndOffset;

    /// <summary>When the last batch was sealed, or when the segment was recovered.</summary>
    public MonoMs WrittenAt { get; set; }

    /// <summary>Whether the file has its full size.</summary>
    public bool IsWhole { get; init; } = true;

    public LogPosition End => new(Epoch, EndOffset);
}
