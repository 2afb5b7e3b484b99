namespace TimeMachine.Core.Log;

/// <summary>A segment that recovery found in a slot.</summary>
internal sealed class FoundSegment
{
    public required int Slot { get; init; }

    /// <summary>The file's content, cut to the segment size.</summary>
    public required ReadOnlyMemory<byte> Bytes { get; init; }

    public required uint Epoch { get; init; }

    public required LogPosition Previous { get; init; }

    /// <summary>The size that the segment's header states; null if that header is lost.</summary>
    public required int? StatedBytes { get; init; }

    /// <summary>Whether the file is at least as large as the segment.</summary>
    public bool IsWhole { get; set; }

    /// <summary>The upper bound for batches: the end that the next segment records, or else the file's end.</summary>
    public int Limit { get; set; }
}
