using System.Buffers.Binary;

namespace TimeMachine.Storage.JobStore;

/// <summary>Detects a segment's file that was cut between two pages, where no checksum is wrong.</summary>
/// <remarks>ZoneTree ends each file with a table of its blocks, and trusts that table. Format:
/// docs/formats/job-store.md.</remarks>
internal static class SegmentEnd
{
    private const int EndBytes = sizeof(int) + sizeof(long);
    private const int EntryBytes = sizeof(long) + sizeof(int) + sizeof(int);

    /// <exception cref="StoreDamagedException">The file does not end with the table of its blocks.</exception>
    public static void Check(PageFile file)
    {
        // A file that was cut within a page fails that page's checksum.
        var length = file.Length;
        if (length % PageFile.ContentBytes == 0 && (length == 0 || !EndsWithTable(file, length)))
        {
            throw new StoreDamagedException($"'{file.Path}' has lost its end");
        }
    }

    internal static bool EndsWithTable(PageFile file, long length)
    {
        Span<byte> end = stackalloc byte[EndBytes];
        file.Read(length - EndBytes, end);
        long count = BinaryPrimitives.ReadInt32LittleEndian(end);
        var tableOffset = BinaryPrimitives.ReadInt64LittleEndian(end[sizeof(int)..]);
        return count >= 0 && tableOffset == length - EndBytes - (count * EntryBytes);
    }
}
