using System.Buffers;
using System.Buffers.Binary;
using TimeMachine.Core.Encoding;
using TimeMachine.Storage.Files;

namespace TimeMachine.Storage.JobStore;

/// <summary>
/// A file of pages, each with a checksum that every read verifies. ZoneTree has no such checksums: a flipped bit in a
/// key or an index would make rows disappear, and the rows' own checksums cannot reveal missing rows.
/// </summary>
/// <remarks>Only for files that are written once and synced at the end: a crash while a page is rewritten can damage
/// it. Format: docs/formats/tree-page.md.</remarks>
internal sealed class PageFile(IStorageFile file, Action<PageFile>? closed = null) : IStorageFile
{
    public const int PageBytes = 4_096;

    public const int ContentBytes = PageBytes - CrcBytes;

    private const int CrcBytes = 4;
    private long? _finalBytes;

    public string Path => file.Path;

    public long Length => ContentOf(file.Length);

    /// <exception cref="StoreDamagedException">A page's checksum does not match.</exception>
    public int Read(long offset, Span<byte> into)
    {
        var fileBytes = _finalBytes ?? file.Length;
        var wanted = (int)Math.Min(into.Length, ContentOf(fileBytes) - offset);
        if (wanted <= 0)
        {
            return 0;
        }

        var firstPage = offset / ContentBytes;
        var pages = (int)(((offset + wanted - 1) / ContentBytes) - firstPage + 1);
        using var pooled = new PooledBytes();
        var buffer = pooled.Resize((int)Math.Min(pages * PageBytes, fileBytes - (firstPage * PageBytes)));
        var read = file.Read(firstPage * PageBytes, buffer);
        for (var (page, done) = (0, 0); done < wanted; page++)
        {
            var from = page * PageBytes;
            var content = Checked(firstPage + page, buffer.Slice(from, Math.Clamp(read - from, 0, PageBytes)));
            content = content[(page == 0 ? (int)(offset % ContentBytes) : 0)..];
            var length = Math.Min(content.Length, wanted - done);
            content[..length].CopyTo(into[done..]);
            done += length;
            RequireProgress(length);
        }

        return wanted;
    }

    public void Write(long offset, ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty)
        {
            return;
        }

        FillUpTo(offset);
        var firstPage = offset / ContentBytes;
        var pages = (int)(((offset + bytes.Length - 1) / ContentBytes) - firstPage + 1);
        var buffer = ArrayPool<byte>.Shared.Rent(pages * PageBytes);
        try
        {
            var written = 0;
            for (var page = 0; page < pages; page++)
            {
                var within = page == 0 ? (int)(offset % ContentBytes) : 0;
                var length = Math.Min(ContentBytes - within, bytes.Length);
                var whole = buffer.AsSpan(page * PageBytes, PageBytes);
                written += Build(firstPage + page, within, bytes[..length], whole);
                bytes = bytes[length..];
            }

            file.Write(firstPage * PageBytes, buffer.AsSpan(0, written));
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    public void SetLength(long bytes)
    {
        if (bytes >= Length)
        {
            FillUpTo(bytes);
            return;
        }

        var lastPage = bytes / ContentBytes;
        var rest = new byte[bytes % ContentBytes];
        var kept = Read(lastPage * ContentBytes, rest);
        file.SetLength(lastPage * PageBytes);
        Write(lastPage * ContentBytes, rest.AsSpan(0, kept));
    }

    /// <summary>Declares that the file no longer changes, which saves each read a system call.</summary>
    public void FixLength() => _finalBytes = file.Length;

    public void Sync() => file.Sync();

    public void Dispose()
    {
        file.Dispose();
        closed?.Invoke(this);
    }

    private static long ContentOf(long bytes) =>
        (bytes / PageBytes * ContentBytes) + Math.Max(0, (bytes % PageBytes) - CrcBytes);

    private static uint CrcOf(long page, ReadOnlySpan<byte> content) => Crc32C.Of(content, unchecked((uint)page));

    private ReadOnlySpan<byte> Checked(long page, ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length <= CrcBytes
            || BinaryPrimitives.ReadUInt32LittleEndian(bytes[^CrcBytes..]) != CrcOf(page, bytes[..^CrcBytes]))
        {
            throw new StoreDamagedException($"page {page} of '{Path}' is not what was written");
        }

        return bytes[..^CrcBytes];
    }

    private void RequireProgress(int length)
    {
        if (length == 0)
        {
            throw new StoreDamagedException($"'{Path}' ends in the middle of a page");
        }
    }

    /// <summary>Combines a page's current content with the new bytes, and returns the size to write.</summary>
    private int Build(long page, int within, ReadOnlySpan<byte> bytes, Span<byte> whole)
    {
        var begin = page * ContentBytes;
        var held = bytes.Length == ContentBytes ? 0 : (int)Math.Clamp(Length - begin, 0, ContentBytes);
        if (within > 0 || held > bytes.Length)
        {
            Read(begin, whole[..held]);
        }

        bytes.CopyTo(whole[within..]);
        var length = Math.Max(held, within + bytes.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(whole[length..], CrcOf(page, whole[..length]));
        return length + CrcBytes;
    }

    private void FillUpTo(long length)
    {
        Span<byte> zeros = stackalloc byte[1_024];
        zeros.Clear();
        for (var at = Length; at < length; at += zeros.Length)
        {
            Write(at, zeros[..(int)Math.Min(zeros.Length, length - at)]);
        }
    }
}
