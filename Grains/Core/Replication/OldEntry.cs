namespace TimeMachine.Core.Replication;

/// <summary>A log entry that a migration has kept from an older format. A state machine passes it to the rules of
/// that format, which its options supply.</summary>
/// <remarks>Format: docs/formats/format-1.md.</remarks>
internal static class OldEntry
{
    /// <summary>The first byte of such an entry. Other entries begin with their version, which is at least 1.</summary>
    public const byte Mark = 0;
}
