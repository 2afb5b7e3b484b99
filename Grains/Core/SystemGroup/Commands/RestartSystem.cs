using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.SystemGroup;

/// <summary>The first command of the system group's new <see cref="Generation"/>. It moves the route table beyond
/// every revision that was lost with the majority. Nodes and vnodes may know those, and refuse older ones.</summary>
public sealed record RestartSystem : SystemCommand
{
    /// <summary>The level that has introduced generations. Raising the group to it is a released rule.</summary>
    private static readonly FeatureLevel LevelOfGenerations = new(3);

    public override SystemCommandKind Kind => SystemCommandKind.Restart;

    /// <summary>The log index from which new revisions are counted.</summary>
    public LogIndex NumbersFrom { get; init; }

    internal override LogIndex? RaisesNumbersTo => NumbersFrom;

    internal static RestartSystem? Read(ref ByteReader reader) =>
        reader.I64() is > 0 and <= CommandNumber.IndexMax and var from
            ? new RestartSystem { NumbersFrom = new LogIndex(from) }
            : null;

    private protected override void WriteFields(ByteWriter writer) => writer.I64(NumbersFrom.Value);

    internal override JobAnswer Apply(SystemStateMachine system, CommandNumber number)
    {
        system.Routes.Advance(number);
        system.Raise(LevelOfGenerations);
        if (SystemStateMachine.RecordsLosses(system.Level))
        {
            system.RecordLoss(Time);
        }

        return new JobAnswer(ErrorCode.None, number);
    }
}
