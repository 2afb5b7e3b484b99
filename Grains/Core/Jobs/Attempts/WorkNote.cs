using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>A worker's name and progress for a running job.</summary>
/// <param name="Worker">Null if it is unknown. A longer name is cut like <see cref="AttemptDetails.Worker"/>.</param>
/// <param name="Progress">See <see cref="JobContent.Progress"/>.</param>
/// <param name="Sequence">Numbers the values of one lease from 1, because requests may overtake each other; 0 without
/// a value.</param>
/// <remarks>Format: docs/formats/pull.md.</remarks>
public sealed record WorkNote(string? Worker, string? Progress = null, int Sequence = 0)
{
    /// <summary>In the encoded sequence, this bit says that a process follows. Older versions refuse it.</summary>
    private const uint ProcessFlag = 1U << 31;

    /// <summary>Identifies the worker's process to a local node; null if it is unknown.</summary>
    public ulong? Process { get; init; }

    /// <summary>Returns whether this note has a first name, a first process, or a newer progress.</summary>
    internal bool AddsTo(WorkNote? known) =>
        (Worker is not null && known?.Worker is null)
        || (Process is not null && known?.Process is null)
        || Sequence > (known?.Sequence ?? 0);

    internal WorkNote AddedTo(WorkNote? known)
    {
        var newer = known is null || Sequence > known.Sequence ? this : known;
        return newer with { Worker = known?.Worker ?? Worker, Process = known?.Process ?? Process };
    }

    internal static WorkNote Read(ref ByteReader reader)
    {
        var worker = reader.Text(AttemptDetails.NameBytesMax);
        var progress = reader.Progress();
        var flagged = reader.VarU64();
        if (flagged > uint.MaxValue)
        {
            reader.Fail();
        }

        return new(worker, progress, (int)(flagged & int.MaxValue))
        {
            Process = (flagged & ProcessFlag) == 0 ? null : reader.U64(),
        };
    }

    internal void Write(ByteWriter writer)
    {
        writer.Text(Worker, AttemptDetails.NameBytesMax);
        writer.Progress(Progress);
        writer.VarU64((uint)Sequence | (Process is null ? 0 : ProcessFlag));
        if (Process is { } process)
        {
            writer.U64(process);
        }
    }
}
