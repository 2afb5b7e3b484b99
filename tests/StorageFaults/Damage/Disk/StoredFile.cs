using TimeMachine.Storage.Files;

namespace TimeMachine.StorageFaults.Damage;

/// <summary>A file of a <see cref="TrialDisk"/>. It remembers what its writes have replaced, so that one of them can be
/// lost later. An open file outlives its name, as on Unix.</summary>
internal sealed class StoredFile
{
    public const int PageBytes = 4_096;

    private readonly Lock _gate = new();
    private List<(int Offset, int Length)> _writes = [];
    private byte[] _bytes = [];
    private byte[] _overwritten = [];
    private int? _unreadablePage;

    public int Length { get; private set; }

    /// <summary>The content of the file whose name this one has taken; null if the name was new.</summary>
    public byte[]? Predecessor { get; set; }

    /// <summary>The bytes, also those of an unreadable page. Setting them does not count as a write.</summary>
    public byte[] Content
    {
        get => _bytes[..Length];
        set
        {
            Resize(value.Length);
            value.CopyTo(_bytes, 0);
        }
    }

    public StoredFile Clone() => new()
    {
        _writes = [.. _writes],
        _bytes = Content,
        _overwritten = _overwritten[..Length],
        _unreadablePage = _unreadablePage,
        Length = Length,
        Predecessor = Predecessor,
    };

    public IStorageFile Open(string path) => new Handle(this, path);

    /// <summary>Makes the page that has this byte unreadable until it is written again.</summary>
    public void BreakPage(int offset) => _unreadablePage = offset / PageBytes;

    /// <summary>Returns the content as it would be without the last write to a byte.</summary>
    public byte[] WithoutWriteAt(int offset)
    {
        var content = Content;
        var write = _writes.FindLast(write => write.Offset <= offset && offset < write.Offset + write.Length);
        var end = Math.Min(Length, write.Offset + write.Length);
        _overwritten.AsSpan(write.Offset..end).CopyTo(content.AsSpan(write.Offset));
        return content;
    }

    private bool IsUnreadable(long offset, int length) =>
        length > 0 && _unreadablePage >= offset / PageBytes && _unreadablePage <= (offset + length - 1) / PageBytes;

    private void Resize(int length)
    {
        if (length > _bytes.Length)
        {
            var capacity = Math.Max(length, 2 * _bytes.Length);
            Array.Resize(ref _bytes, capacity);
            Array.Resize(ref _overwritten, capacity);
        }

        _bytes.AsSpan(Math.Min(length, Length)..Math.Max(length, Length)).Clear();
        Length = length;
    }

    private sealed class Handle(StoredFile file, string path) : IStorageFile
    {
        public string Path => path;

        public long Length => file.Length;

        public int Read(long offset, Span<byte> into)
        {
            lock (file._gate)
            {
                var count = (int)Math.Clamp(file.Length - offset, 0, into.Length);
                if (file.IsUnreadable(offset, count))
                {
                    throw new IOException($"Input/output error : '{path}'", 5);
                }

                file._bytes.AsSpan((int)Math.Min(offset, file.Length), count).CopyTo(into);
                return count;
            }
        }

        public void Write(long offset, ReadOnlySpan<byte> bytes)
        {
            lock (file._gate)
            {
                var start = (int)offset;
                file.Resize(Math.Max(file.Length, start + bytes.Length));
                file._bytes.AsSpan(start, bytes.Length).CopyTo(file._overwritten.AsSpan(start));
                bytes.CopyTo(file._bytes.AsSpan(start));
                file._writes.Add((start, bytes.Length));
                if (file.IsUnreadable(offset, bytes.Length))
                {
                    file._unreadablePage = null;
                }
            }
        }

        public void SetLength(long bytes)
        {
            lock (file._gate)
            {
                file.Resize((int)bytes);
            }
        }

        public void Sync()
        {
            // The trial loses no power, so each write is durable.
        }

        public void Dispose()
        {
            // The handle holds nothing.
        }
    }
}
