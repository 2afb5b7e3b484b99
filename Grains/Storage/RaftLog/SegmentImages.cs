using System.Buffers;
using System.Runtime.InteropServices;
using TimeMachine.Core.Log;
using TimeMachine.Core.Loop;
using TimeMachine.Storage.Files;

namespace TimeMachine.Storage.RaftLog;

/// <summary>The content of a log's slots when a node starts. It takes hundreds of megabytes and is needed only once, so
/// it is mapped, or else kept outside the garbage-collected heap, and freed once the groups are opened.</summary>
public sealed class SegmentImages : ILogImages
{
    private const int StretchBytes = 64 * 1024;
    private const int SectorBytes = 4 * 1024;
    private readonly List<IMemoryOwner<byte>> _buffers = [];
    private readonly List<SegmentImage> _all = [];

    internal SegmentImages()
    {
    }

    /// <summary>The content of each slot, ordered by slot. Must not be used after <see cref="Dispose"/>.</summary>
    public IReadOnlyList<SegmentImage> All => _all;

    public void Dispose()
    {
        foreach (var buffer in _buffers)
        {
            buffer.Dispose();
        }

        _buffers.Clear();
        _all.Clear();
    }

    /// <exception cref="IOException">A part of the slot cannot be read. Recovery would take zeros in its place for a
    /// torn tail or for damage, and drop intact entries.</exception>
    internal void Add(int slot, IStorageFile file)
    {
        if (file.TryMap() is not { } mapped)
        {
            Add(slot, file, static (file, into) => file.Read(0, into));
            return;
        }

        _buffers.Add(mapped);
        _all.Add(new SegmentImage(slot, mapped.Memory));
    }

    /// <summary>Adds a slot with zeros in place of unreadable sectors. Only for reports that change nothing.</summary>
    internal void AddReadable(int slot, IStorageFile file) => Add(slot, file, ReadReadable);

    private void Add(int slot, IStorageFile file, Func<IStorageFile, Span<byte>, int> read)
    {
        var buffer = new NativeBytes(checked((int)file.Length));
        _buffers.Add(buffer);
        _all.Add(new SegmentImage(slot, buffer.Memory[..read(file, buffer.GetSpan())]));
    }

    private static int ReadReadable(IStorageFile file, Span<byte> into)
    {
        try
        {
            return file.Read(0, into);
        }
        catch (IOException)
        {
            ReadAround(file, 0, into, StretchBytes);
            return into.Length;
        }
    }

    /// <summary>Reads a file in steps. Unreadable parts become zeros.</summary>
    private static void ReadAround(IStorageFile file, long offset, Span<byte> into, int stepBytes)
    {
        for (var at = 0; at < into.Length; at += stepBytes)
        {
            var part = into[at..Math.Min(at + stepBytes, into.Length)];
            part.Clear();
            try
            {
                file.Read(offset + at, part);
            }
            catch (IOException) when (stepBytes > SectorBytes)
            {
                ReadAround(file, offset + at, part, SectorBytes);
            }
            catch (IOException)
            {
                part.Clear();
            }
        }
    }

    private sealed unsafe class NativeBytes(int length) : MemoryManager<byte>
    {
        private byte* _bytes = (byte*)NativeMemory.Alloc((nuint)Math.Max(1, length));

        public override Span<byte> GetSpan()
        {
            ObjectDisposedException.ThrowIf(_bytes is null, this);
            return new Span<byte>(_bytes, length);
        }

        public override MemoryHandle Pin(int elementIndex = 0)
        {
            ObjectDisposedException.ThrowIf(_bytes is null, this);
            return new MemoryHandle(_bytes + elementIndex);
        }

        public override void Unpin()
        {
            // Native memory is never moved, so there is nothing to unpin.
        }

        protected override void Dispose(bool disposing)
        {
            NativeMemory.Free(_bytes);
            _bytes = null;
        }
    }
}
