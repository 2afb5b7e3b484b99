using TimeMachine.Core.Log;

namespace TimeMachine.Core.Loop;

/// <summary>The file operations of a node's scrubs and erasures, apart from those of its stores. Each may throw an
/// <see cref="System.IO.IOException"/>.</summary>
public interface IScrubDisk
{
    /// <summary>Returns the bytes that <see cref="WriteProgress"/> has stored; null if they are missing or damaged.
    /// </summary>
    public byte[]? ReadProgress();

    /// <summary>Replaces the progress of the passes, atomically and durably.</summary>
    public void WriteProgress(byte[] progress);

    /// <summary>Like <see cref="INodeDisk.TryRead"/>, but bypasses the system's cache where that is possible.</summary>
    public bool TryReadLog(in LogLocation location, Span<byte> into);

    /// <summary>Overwrites a free slot of the log with zeros, and syncs it.</summary>
    public void WipeSlot(int slot);
}
