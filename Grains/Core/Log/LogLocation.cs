namespace TimeMachine.Core.Log;

/// <summary>The location of an entry's record. The reader verifies the record against it.</summary>
/// <param name="Group">The expected group.</param>
/// <param name="Index">The expected log index.</param>
/// <param name="Epoch">The epoch of the segment. If the slot was reused since, the record fails verification.</param>
/// <param name="Slot">The number of the segment file.</param>
/// <param name="Offset">The start of the record, in bytes.</param>
/// <param name="Length">The size of header and payload, in bytes.</param>
public readonly record struct LogLocation(GroupId Group, LogIndex Index, uint Epoch, int Slot, int Offset, int Length);
