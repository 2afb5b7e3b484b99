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

    /// <summary>Adds a slot, with zeros in place of bad sectors. Recovery takes these for a torn tail or for damage, so
    /// the caller must check <see cref="SegmentImage.BadSectors"/> before it gives anything up.</summary>
    /// <exception cref="IOException">The slot cannot be read for another reason.</exception>
    internal void Add(int slot, IStorageFile file)
    {
        if (file.TryMap() is not { } mapped)
        {
            AddReadable(slot, file);
            return;
        }

        _buffers.Add(mapped);
        _all.Add(new SegmentImage(slot, mapped.Memory));
    }

    /// <summary>Exchanges the content of a slot for that of a file, and frees the old one.</summary>
    internal void Replace(int slot, IStorageFile file)
    {
        Add(slot, file);
        ReplaceByLast(slot);
    }

    /// <summary>Like <see cref="Replace"/>, but never maps the file, so that it may shrink.</summary>
    internal void ReplaceByCopy(int slot, IStorageFile file)
    {
        AddReadable(slot, file);
        ReplaceByLast(slot);
    }

    private void ReplaceByLast(int slot)
    {
        var index = _all.FindIndex(image => image.Slot == slot);
        _buffers[index].Dispose();
        _buffers[index] = _buffers[^1];
        _all[index] = _all[^1] with { BadSectors = [.. _all[index].BadSectors, .. _all[^1].BadSectors] };
        _buffers.RemoveAt(_buffers.Count - 1);
        _all.RemoveAt(_all.Count - 1);
    }

    private void AddReadable(int slot, IStorageFile file)
    {
        var buffer = new NativeBytes(checked((int)file.Length));
        _buffers.Add(buffer);
        var badSectors = new List<(int, int)>();
        var length = Read(file, 0, buffer.GetSpan(), badSectors);
        _all.Add(new SegmentImage(slot, buffer.Memory[..length]) { BadSectors = badSectors });
    }

    /// <summary>After an error, reads the range again in smaller steps.</summary>
    private static int Read(IStorageFile file, int offset, Span<byte> into, List<(int, int)> badSectors)
    {
        try
        {
            return file.Read(offset, into);
        }
        catch (IOException error) when (BadSector.IsCauseOf(error))
        {
            into.Clear();
            if (into.Length <= SectorBytes)
            {
                badSectors.Add((offset, into.Length));
                return into.Length;
            }

            var stepBytes = into.Length > StretchBytes ? StretchBytes : SectorBytes;
            for (var at = 0; at < into.Length; at += stepBytes)
            {
                Read(file, offset + at, into[at..Math.Min(at + stepBytes, into.Length)], badSectors);
            }

            return into.Length;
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
