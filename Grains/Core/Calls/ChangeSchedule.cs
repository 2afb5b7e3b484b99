using System.IO.Hashing;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Schedules;

namespace TimeMachine.Core.Calls;

/// <summary>Changes a schedule. A success has a body, unless the schedule is deleted.</summary>
public sealed record ChangeSchedule : KeyedCall, IReturns<ScheduleView>
{
    /// <summary>The change. The leader sets its key, request id, time, route revision and salt.</summary>
    public required ScheduleCommand Command { get; init; }

    /// <summary>For a restore: whether the limits of the database apply. They always apply to other changes.</summary>
    public bool ChecksLimits { get; init; }

    public override int PayloadBytes => Command switch
    {
        PutSchedule put => put.Definition.Content.Meta.Length,
        RestoreSchedule restore => restore.Row.Length,
        _ => 0,
    };

    /// <summary>Returns a hash of the change as the client sent it. Stored request ids contain it.</summary>
    public ulong Fingerprint()
    {
        var writer = new ByteWriter();
        (Command with { Key = Key }).Write(writer);
        return XxHash64.HashToUInt64(writer.Written);
    }

    /// <summary>Makes the command for the log.</summary>
    /// <returns>Null if a field is out of range. In the log, such a command would stop every replica.</returns>
    internal ScheduleCommand? ToCommand()
    {
        var writer = new ByteWriter();
        WriteFields(writer);
        var reader = new ByteReader(writer.Written);
        return Read(writer.WrittenMemory, ref reader)?.Command;
    }

    internal static ChangeSchedule? Read(ReadOnlyMemory<byte> bytes, ref ByteReader reader) =>
        JobCommand.Read(bytes, ref reader) is ScheduleCommand command
            ? new ChangeSchedule
            {
                Key = command.Key,
                RequestId = command.RequestId,
                Command = command,
                ChecksLimits = reader.Bool(),
            }
            : null;

    internal override void WriteFields(ByteWriter writer)
    {
        (Command with { Key = Key, RequestId = RequestId }).Write(writer);
        writer.Bool(ChecksLimits);
    }
}
