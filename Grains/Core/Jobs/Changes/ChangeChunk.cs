using System.Runtime.InteropServices;

namespace TimeMachine.Core.Jobs.Changes;

/// <summary>Consecutive changes of one replica, as bytes. Millions of objects would slow down the garbage collector.
/// </summary>
/// <remarks>Written bytes never change, and a chunk is never reused. So other threads may read them.</remarks>
internal sealed class ChangeChunk(ChangeHistory owner, MonoMs begun, byte[] bytes)
{
    /// <summary>The usual capacity. It is small, because each replica has a chunk that is partly empty.</summary>
    public const int UsualBytes = 4 * 1024;

    private int _length;

    public ChangeHistory Owner => owner;

    public MonoMs Begun => begun;

    public int CapacityBytes => bytes.Length;

    /// <summary>The position after the last change.</summary>
    public ChangePosition End { get; private set; }

    public ReadOnlyMemory<byte> Written => bytes.AsMemory(0, _length);

    public static int BytesOf(in JobChange change) =>
        ChangeHeader.Bytes + change.Key.Bytes.Length + change.Route.Bytes.Length + change.Tags.Bytes.Length;

    public bool HasRoomFor(in JobChange change) => _length + BytesOf(change) <= CapacityBytes;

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
        MemoryMarshal.Write(bytes.AsSpan(_length), in header);
        _length += ChangeHeader.Bytes;
        Append(change.Key.Bytes);
        Append(change.Route.Bytes);
        Append(change.Tags.Bytes);
        End = position.Next;
    }

    private void Append(ReadOnlySpan<byte> part)
    {
        part.CopyTo(bytes.AsSpan(_length));
        _length += part.Length;
    }
}
