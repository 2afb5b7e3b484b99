using System.Buffers.Binary;
using TimeMachine.Core.Encoding;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Storage.Repair;

/// <summary>Reads the pages of a segment's file that are intact, or have a single flipped bit. A missing file has none.
/// </summary>
internal sealed class ReadablePages : IDisposable
{
    private const int CrcBytes = PageFile.PageBytes - PageFile.ContentBytes;
    private readonly IStorageFile? _raw;
    private readonly PageFile? _pages;

    public ReadablePages(TreeFiles tree, long segment, string category)
    {
        var path = tree.PathOf(segment, category);
        if (tree.Disk.FileExists(path))
        {
            _raw = tree.Disk.Open(path, FileOpening.Read);
            _pages = tree.PagesOf(_raw, path);
        }
    }

    public long Length => _pages?.Length ?? 0;

    /// <returns>Null if the range is not all there, or touches a page that is damaged or unreadable.</returns>
    public byte[]? Read(long offset, int length)
    {
        if (_pages is null || offset < 0 || length < 0 || offset + length > Length)
        {
            return null;
        }

        var bytes = new byte[length];
        for (var done = 0; done < length;)
        {
            var within = (int)((offset + done) % PageFile.ContentBytes);
            if (ReadPage((offset + done) / PageFile.ContentBytes) is not { } content)
            {
                return null;
            }

            var count = Math.Min(length - done, content.Length - within);
            content.AsSpan(within, count).CopyTo(bytes.AsSpan(done));
            done += count;
        }

        return bytes;
    }

    public void Dispose() => _pages?.Dispose();

    private byte[]? ReadPage(long page)
    {
        var content = new byte[Math.Min(PageFile.ContentBytes, Length - (page * PageFile.ContentBytes))];
        try
        {
            _pages!.Read(page * PageFile.ContentBytes, content);
            return content;
        }
        catch (StoreDamagedException)
        {
            return Correct(page, content.Length);
        }
        catch (IOException)
        {
            return null;
        }
    }

    private byte[]? Correct(long page, int contentBytes)
    {
        var found = new byte[contentBytes + CrcBytes];
        _raw!.Read(page * PageFile.PageBytes, found);
        var stored = BinaryPrimitives.ReadUInt32LittleEndian(found.AsSpan(contentBytes));
        var seedBytes = Math.Min(contentBytes, CrcBytes);
        foreach (var seed in _pages!.SeedsOf(page))
        {
            // A page from another position has another seed, which looks like flipped bits in its first four bytes.
            var content = found[..contentBytes];
            if (FlippedBit.TryCorrect(content, stored, seed) && content.AsSpan().StartsWith(found.AsSpan(0, seedBytes)))
            {
                return content;
            }
        }

        return null;
    }
}
