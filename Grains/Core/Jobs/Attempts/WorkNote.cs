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
    /// <summary>Returns whether this note has a first name, or a newer progress.</summary>
    internal bool AddsTo(WorkNote? known) =>
        (Worker is not null && known?.Worker is null) || Sequence > (known?.Sequence ?? 0);

    internal WorkNote AddedTo(WorkNote? known)
    {
        var newer = known is null || Sequence > known.Sequence ? this : known;
        return newer with { Worker = known?.Worker ?? Worker };
    }

    internal static WorkNote Read(ref ByteReader reader) =>
        new(reader.Text(AttemptDetails.NameBytesMax), reader.Progress(), reader.VarInt());

    internal void Write(ByteWriter writer)
    {
        writer.Text(Worker, AttemptDetails.NameBytesMax);
        writer.Progress(Progress);
        writer.VarInt(Sequence);
    }
}
