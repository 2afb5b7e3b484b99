using System.Buffers;
using System.Buffers.Binary;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Loop;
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
    /// <summary>The maximum number of pages of appended garbage that is ignored.</summary>
    private const int GarbagePagesMax = 256;

    private const int ReadTriesMax = 3;

    private long? _finalBytes;

    /// <summary>The seed with which a page has verified. All pages of a file have the same one.</summary>
    private uint? _foundSeed;

    /// <summary>The file's own seed, which makes a page of another file fail its checksum.</summary>
    public uint Seed { get; init; }

    /// <summary>The state of the node; null outside a node.</summary>
    public StoreResources? Shared { get; init; }

    public string Path => file.Path;

    public long Length => ContentOf(_finalBytes ?? file.Length);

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
        var read = ReadRaw(firstPage * PageBytes, buffer);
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

    /// <summary>Declares that the file no longer changes, which saves each read a system call. Bytes that follow the
    /// last valid page are left out, so the caller must check that the content is complete.</summary>
    public void FixLength()
    {
        var fileBytes = file.Length;
        var lastPage = (fileBytes - 1) / PageBytes;
        using var buffer = new PooledBytes();
        for (var page = lastPage; page >= 0 && page >= lastPage - GarbagePagesMax && _finalBytes is null; page--)
        {
            var bytes = buffer.Resize(PageBytes)[..ReadRaw(page * PageBytes, buffer.Span)];
            var validBytes = IsValid(page, bytes) ? bytes.Length : FindEnd(page, bytes);
            _finalBytes = validBytes > 0 ? (page * PageBytes) + validBytes : null;
        }

        _finalBytes ??= fileBytes;
    }

    /// <summary>Lists the seeds that a page's checksum may have. Files from before feature level 6 have only the
    /// page's number.</summary>
    public uint[] SeedsOf(long page) =>
        _foundSeed is { } seed ? [SeedOf(page, seed)] : [SeedOf(page, Seed), SeedOf(page, 0)];

    public void Sync() => file.Sync();

    public void Dispose()
    {
        file.Dispose();
        closed?.Invoke(this);
    }

    private static long ContentOf(long bytes) =>
        (bytes / PageBytes * ContentBytes) + Math.Max(0, (bytes % PageBytes) - CrcBytes);

    private static uint SeedOf(long page, uint fileSeed) => unchecked((uint)page) ^ fileSeed;

    private int ReadRaw(long offset, Span<byte> into)
    {
        for (var tries = 1; ; tries++)
        {
            try
            {
                return file.Read(offset, into);
            }
            catch (IOException error) when (BadSector.IsCauseOf(error) && Shared is { IsOnlyCopy: true })
            {
                if (tries == ReadTriesMax)
                {
                    throw new StoreDamagedException($"page {offset / PageBytes} of '{Path}' cannot be read", error);
                }
            }
        }
    }

    private ReadOnlySpan<byte> Checked(long page, ReadOnlySpan<byte> bytes) => IsValid(page, bytes)
        ? bytes[..^CrcBytes]
        : throw new StoreDamagedException($"page {page} of '{Path}' is not what was written");

    private bool IsValid(long page, ReadOnlySpan<byte> bytes) => _foundSeed is { } seed
        ? HasSeed(page, bytes, seed)
        : TryFindSeed(page, bytes, Seed) || TryFindSeed(page, bytes, 0);

    private bool TryFindSeed(long page, ReadOnlySpan<byte> bytes, uint seed)
    {
        var isFound = HasSeed(page, bytes, seed);
        if (isFound)
        {
            _foundSeed = seed;
        }

        return isFound;
    }

    private static bool HasSeed(long page, ReadOnlySpan<byte> bytes, uint seed) => bytes.Length > CrcBytes
        && BinaryPrimitives.ReadUInt32LittleEndian(bytes[^CrcBytes..])
            == Crc32C.Of(bytes[..^CrcBytes], SeedOf(page, seed));

    private int FindEnd(long page, ReadOnlySpan<byte> bytes)
    {
        foreach (var seed in SeedsOf(page))
        {
            if (CheckedFile.FindEnd(bytes, seed) is > 0 and var end)
            {
                return end;
            }
        }

        return 0;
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
        _foundSeed ??= Seed;
        var crc = Crc32C.Of(whole[..length], SeedOf(page, _foundSeed.Value));
        BinaryPrimitives.WriteUInt32LittleEndian(whole[length..], crc);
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
