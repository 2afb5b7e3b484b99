using System.Buffers.Binary;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Loop;
using TimeMachine.Storage.Files;

namespace TimeMachine.Storage.JobStore;

/// <summary>Files that are read and written as a whole: a version byte, the content, and a CRC32C of both.</summary>
internal static class CheckedFile
{
    /// <summary>The suffix of a file that <see cref="Replace"/> has not finished.</summary>
    public const string Unfinished = ".new";

    private const byte Version = 1;

    /// <summary>Garbage after a file of up to this size is ignored. A longer search could find a checksum by chance.
    /// </summary>
    private const int SearchBytesMax = 4_096;

    /// <summary>Returns the content; null if the file does not exist or its checksum is wrong. The checksum may have
    /// <paramref name="seed"/>, or 0.</summary>
    /// <exception cref="InvalidDataException">The file is intact, but has a different format version.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static byte[]? Read(IFileSystem files, string path, uint seed = 0)
    {
        // FileNotFoundException proves nothing: .NET also throws it for an assembly that it cannot open.
        if (!files.FileExists(path))
        {
            return null;
        }

        using var file = files.Open(path, FileOpening.Read);
        var bytes = new byte[file.Length];
        var end = EndOf(bytes.AsSpan(0, file.Read(0, bytes)), seed);
        if (end > 0 && bytes[0] != Version)
        {
            throw OtherFormat(path);
        }

        return end > 0 ? bytes[1..(end - sizeof(uint))] : null;
    }

    /// <summary>Like <see cref="Read"/>, but also returns null for a bad sector. For files that the node can write
    /// again.</summary>
    public static byte[]? ReadReplaceable(IFileSystem files, string path, uint seed = 0)
    {
        try
        {
            return Read(files, path, seed);
        }
        catch (IOException error) when (BadSector.IsCauseOf(error))
        {
            return null;
        }
    }

    /// <summary>Returns the size of the shortest prefix that ends with its own checksum; 0 if there is none.</summary>
    public static int FindEnd(ReadOnlySpan<byte> bytes, uint seed)
    {
        var crc = seed;
        for (var length = 1; length <= bytes.Length - sizeof(uint); length++)
        {
            crc = Crc32C.Of(bytes.Slice(length - 1, 1), crc);
            if (crc == BinaryPrimitives.ReadUInt32LittleEndian(bytes[length..]))
            {
                return length + sizeof(uint);
            }
        }

        return 0;
    }

    /// <summary>An unknown format must not count as damage, or all nodes would delete their replicas.</summary>
    public static InvalidDataException OtherFormat(string path) => new(
        $"'{path}' has a format that this version cannot read. No job was changed. Start the version that wrote it, "
        + "or a later one. See docs/upgrade.md.");

    /// <summary>Writes and syncs a file, but not its directory.</summary>
    public static void Write(IFileSystem files, string path, ReadOnlySpan<byte> content, uint seed = 0)
    {
        var writer = new ByteWriter(1 + content.Length + sizeof(uint));
        writer.U8(Version);
        writer.Raw(content);
        writer.U32(Crc32C.Of(writer.Written, seed));
        using var file = files.Open(path, FileOpening.Create);
        file.Write(0, writer.Written);
        file.Sync();
    }

    /// <summary>Replaces a file atomically and durably.</summary>
    /// <exception cref="StorageFullException">The disk has no room; the old file is unchanged.</exception>
    public static void Replace(IFileSystem files, string path, ReadOnlySpan<byte> content, uint seed = 0)
    {
        try
        {
            Write(files, path + Unfinished, content, seed);
            files.Rename(path + Unfinished, path);
        }
        catch (StorageFullException)
        {
            files.DeleteFile(path + Unfinished);
            throw;
        }

        files.SyncDirectory(Path.GetDirectoryName(path)!);
    }

    private static int EndOf(ReadOnlySpan<byte> bytes, uint seed)
    {
        if (IsWhole(bytes, seed) || IsWhole(bytes, 0))
        {
            return bytes.Length;
        }

        var first = bytes is [Version, ..] ? bytes[..Math.Min(bytes.Length, SearchBytesMax)] : [];
        return Math.Max(FindEnd(first, seed), FindEnd(first, 0));
    }

    private static bool IsWhole(ReadOnlySpan<byte> bytes, uint seed) => bytes.Length > sizeof(uint)
        && BinaryPrimitives.ReadUInt32LittleEndian(bytes[^4..]) == Crc32C.Of(bytes[..^4], seed);
}
