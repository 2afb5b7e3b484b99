using System.Runtime.InteropServices;
using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Changes;

/// <summary>Consecutive changes of one replica, as bytes. Millions of objects would slow down the garbage collector.
/// </summary>
/// <remarks>Written bytes never change, and a chunk is never reused. So other threads may read them.</remarks>
internal sealed class ChangeChunk(ChangeHistory owner, MonoMs begun, int capacityBytes)
{
    /// <summary>The usual capacity. It is small, because each replica has a chunk that is partly empty.</summary>
    public const int UsualBytes = 4 * 1024;

    private readonly ByteWriter _writer = new(capacityBytes);

    public ChangeHistory Owner => owner;

    public MonoMs Begun => begun;

    public int CapacityBytes { get; } = capacityBytes;

    /// <summary>The position after the last change.</summary>
    public ChangePosition End { get; private set; }

    public ReadOnlyMemory<byte> Written => _writer.WrittenMemory;

    public static int BytesOf(in JobChange change) =>
        ChangeHeader.Bytes + change.Key.Bytes.Length + change.Route.Bytes.Length + change.Tags.Bytes.Length;

    public bool HasRoomFor(in JobChange change) => _writer.Length + BytesOf(change) <= CapacityBytes;

    /// <summary>Appends a change in the form that <see cref="ChangeExcerpt"/> reads.</summary>
    public void Add(ChangePosition position, in JobChange change)
    {
        var header = new ChangeHeader
        {
            Position = position.Value,
            Version = change.Version.Value,
            AtMs = change.At.Value,
            KeyBytes = (ushort)change.Key.Bytes.Length,
            RouteBytes = (ushort)change.Route.Bytes.Length,
            TagBytes = (ushort)change.Tags.Bytes.Length,
            State = change.State,
            IsDeleted = change.IsDeleted,
        };
        MemoryMarshal.Write(_writer.Reserve(ChangeHeader.Bytes), in header);
        _writer.Raw(change.Key.Bytes);
        _writer.Raw(change.Route.Bytes);
        _writer.Raw(change.Tags.Bytes);
        End = position.Next;
    }
}
