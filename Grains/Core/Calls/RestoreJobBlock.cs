using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;

namespace TimeMachine.Core.Calls;

/// <summary>Writes jobs of a backup. All belong to the vnode and the database of the key.</summary>
public sealed record RestoreJobBlock : KeyedCall
{
    /// <summary>An encoded <see cref="RestoreBlock"/>, as the log stores it.</summary>
    public required ReadOnlyMemory<byte> Block { get; init; }

    /// <summary>Whether the limits of the database apply.</summary>
    public bool ChecksLimits { get; init; }

    public override int PayloadBytes => Block.Length;

    /// <inheritdoc cref="JobRequest.ToCommand"/>
    public RestoreJobs ToCommand(UnixMs time, ulong salt, CommandNumber routeRevision) => new()
    { RequestId = RequestId, Time = time, Key = Key, Salt = salt, RouteRevision = routeRevision, Block = Block };

    internal static RestoreJobBlock Read(ReadOnlyMemory<byte> bytes, ref ByteReader reader) => new()
    {
        Key = reader.Key(),
        RequestId = new RequestId(reader.U128()),
        Block = reader.Slice(bytes, JobContent.MetaBytesMax),
        ChecksLimits = reader.Bool(),
    };

    internal override void WriteFields(ByteWriter writer)
    {
        writer.Bytes(Key.Bytes);
        writer.U128(RequestId.Value);
        writer.Bytes(Block.Span);
        writer.Bool(ChecksLimits);
    }
}
