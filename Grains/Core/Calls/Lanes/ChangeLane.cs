using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Lanes;

namespace TimeMachine.Core.Calls;

/// <summary>Sets or removes the fixed limits of a lane. The key is the lane's.</summary>
public sealed record ChangeLane : KeyedCall, IReturns<LaneView>
{
    /// <inheritdoc cref="FixLane.Limits"/>
    public LaneTerms Terms { get; init; }

    /// <summary>Whether the limits come from a backup. They do not replace existing ones, which are newer.</summary>
    public bool IsRestore { get; init; }

    public FixLane ToCommand(UnixMs time) => new() { Time = time, Key = Key, Limits = Terms, IfUnset = IsRestore };

    internal static ChangeLane Read(ref ByteReader reader) => new()
    {
        Key = reader.Key(),
        RequestId = new RequestId(reader.U128()),
        Terms = LaneTerms.ReadOptional(ref reader),
        IsRestore = reader.Bool(),
    };

    internal override void WriteFields(ByteWriter writer)
    {
        writer.Bytes(Key.Bytes);
        writer.U128(RequestId.Value);
        Terms.WriteOptional(writer);
        writer.Bool(IsRestore);
    }
}
