using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.SystemGroup;

/// <summary>Raises the cluster's feature level, unless a node that the proposer did not know has been admitted.
/// </summary>
public sealed record RaiseLevel : SystemCommand
{
    /// <summary>A restart after a lost majority continues at this index or a higher one.</summary>
    private const long RestartedIndexMin = 1L << 30;

    public override SystemCommandKind Kind => SystemCommandKind.RaiseLevel;

    /// <summary>The cluster's new level.</summary>
    public FeatureLevel Level { get; init; }

    /// <summary>The newest admission that the proposer knew. Null is possible in the format, and never matches.
    /// </summary>
    public CommandNumber? NewestAdmission { get; init; }

    internal static RaiseLevel Read(ref ByteReader reader) => new()
    {
        Level = new FeatureLevel((ushort)reader.VarInt(ushort.MaxValue)),
        NewestAdmission = reader.OptionalNumber(),
    };

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.VarInt(Level.Value);
        writer.Optional(NewestAdmission);
    }

    internal override JobAnswer Apply(SystemStateMachine system, CommandNumber number)
    {
        if (NewestAdmission != system.Nodes.NewestAdmission)
        {
            return new JobAnswer(ErrorCode.VersionMismatch);
        }

        // A restart at a low level could not record its loss, and an empty group always restarts at one.
        var wasRestarted = system.NumbersAhead > 0 && number.Index.Value >= RestartedIndexMin;
        if (wasRestarted && !SystemStateMachine.RecordsLosses(system.Level) && SystemStateMachine.RecordsLosses(Level))
        {
            system.RecordLoss(system.Clock.Last);
        }

        system.Raise(Level);
        return new JobAnswer(ErrorCode.None);
    }
}
