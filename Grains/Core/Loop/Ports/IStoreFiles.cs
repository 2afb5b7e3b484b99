using TimeMachine.Core.Jobs;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Loop;

/// <summary>A position in the segments of a store or a log. The default is the beginning of the newest segment.
/// </summary>
public readonly record struct ScrubPlace(long Segment, long Offset);

/// <summary>The result of one step of a scrub.</summary>
/// <param name="Next">Where the next step begins; null after the oldest segment.</param>
/// <param name="Bytes">The part of the total size that the step has covered.</param>
public readonly record struct ScrubStep(ScrubPlace? Next, long Bytes);

/// <summary>The files of one replica's rows. The methods run in the background, also after the store was closed.
/// </summary>
public interface IStoreFiles
{
    /// <summary>The total size, in the unit of <see cref="ScrubStep.Bytes"/>. Reading it needs no disk.</summary>
    public long Bytes { get; }

    /// <summary>Reads the next part of the files from the disk, and verifies it.</summary>
    /// <exception cref="RowsDamagedException">A file is damaged or missing.</exception>
    /// <exception cref="System.IO.IOException">A read failed, which says nothing about the bytes.</exception>
    public ScrubStep Scrub(ScrubPlace from, int bytesMax);

    /// <summary>Reads one page from the disk, past all caches, so that the caller can measure the time.</summary>
    /// <exception cref="System.IO.IOException">The read failed.</exception>
    public void Probe();

    /// <summary>Rewrites the files without the rows that checkpoints have replaced or deleted.</summary>
    /// <param name="floors">Selects further rows to drop. A durable checkpoint must include these floors.</param>
    /// <returns>False if old files remain, for example because a snapshot still reads them.</returns>
    /// <exception cref="RowsDamagedException">A file is damaged or missing.</exception>
    /// <exception cref="System.IO.IOException">A file operation failed. The rows are unchanged.</exception>
    public bool TryErase(PurgeFilter floors);
}
