namespace TimeMachine.Core.Node;

/// <summary>How far a disk was written at some moment. It is stored elsewhere, to detect an older copy.</summary>
/// <param name="Tag">The tag of the disk's identity; 0 for no disk.</param>
/// <param name="Batch">The number of a batch of the log that was synced.</param>
public readonly record struct DiskMark(uint Tag, long Batch);
