using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;

namespace TimeMachine.Core.Calls;

/// <summary>Fills a vnode's losses with a part of a backup. The limits of databases do not apply, because the rows had
/// their room before they were lost.</summary>
public sealed record FillVNode : KeyedCall
{
    /// <summary>The part. The leader sets its key, request id, time and route revision.</summary>
    public required FillLoss Command { get; init; }

    public override int PayloadBytes => Command.Rows.Length;

    public FillLoss ToCommand(UnixMs time, CommandNumber routeRevision) =>
        Command with { Key = Key, RequestId = RequestId, Time = time, RouteRevision = routeRevision };

    internal static FillVNode? Read(ReadOnlyMemory<byte> bytes, ref ByteReader reader) =>
        JobCommand.Read(bytes, ref reader) is FillLoss command
            ? new FillVNode { Key = command.Key, RequestId = command.RequestId, Command = command }
            : null;

    internal override void WriteFields(ByteWriter writer) =>
        (Command with { Key = Key, RequestId = RequestId }).Write(writer);
}
