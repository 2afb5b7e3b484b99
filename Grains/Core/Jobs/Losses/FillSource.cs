using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Losses;

/// <summary>Identifies the backup from which a restore fills losses.</summary>
/// <param name="BegunAt">When the backup began. It can fill only later losses.</param>
/// <param name="Database">The only database that is restored; empty for all.</param>
public readonly record struct FillSource(UnixMs BegunAt, string Database)
{
    internal static FillSource Read(ref ByteReader reader) => new(reader.Time(), reader.Name(mayBeEmpty: true));

    /// <summary>Returns whether a fill from this source includes a fill from another one.</summary>
    internal bool Covers(FillSource other) =>
        BegunAt == other.BegunAt && (Database.Length == 0 || Database == other.Database);

    internal void Write(ByteWriter writer)
    {
        writer.VarI64(BegunAt.Value);
        writer.Name(Database);
    }
}
