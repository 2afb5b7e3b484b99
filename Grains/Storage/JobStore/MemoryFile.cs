using System.Runtime.InteropServices;
using TimeMachine.Storage.Files;

namespace TimeMachine.Storage.JobStore;

/// <summary>A file whose content is a list in memory. Not thread-safe.</summary>
internal sealed class MemoryFile(string path, List<byte> content) : IStorageFile
{
    public string Path => path;

    public long Length => content.Count;

    public int Read(long offset, Span<byte> into)
    {
        var rest = CollectionsMarshal.AsSpan(content)[(int)Math.Min(offset, Length)..];
        var count = Math.Min(rest.Length, into.Length);
        rest[..count].CopyTo(into);
        return count;
    }

    public void Write(long offset, ReadOnlySpan<byte> bytes)
    {
        SetLength(Math.Max(Length, offset + bytes.Length));
        bytes.CopyTo(CollectionsMarshal.AsSpan(content)[(int)offset..]);
    }

    public void SetLength(long bytes)
    {
        var kept = (int)Math.Min(Length, bytes);
        CollectionsMarshal.SetCount(content, (int)bytes);
        CollectionsMarshal.AsSpan(content)[kept..].Clear();
    }

    public void Sync()
    {
        // The owner of the list decides when it becomes durable.
    }

    public void Dispose()
    {
        // The list outlives the file.
    }
}
