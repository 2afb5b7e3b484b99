using System.Buffers.Binary;
using TimeMachine.Core.Encoding;
using TimeMachine.Storage.Files;

namespace TimeMachine.Storage.JobStore;

/// <summary>Files that are read and written as a whole: a version byte, the content, and a CRC32C of both.</summary>
internal static class CheckedFile
{
    /// <summary>The suffix of a file that <see cref="Replace"/> has not finished.</summary>
    public const string Unfinished = ".new";

    private const byte Version = 1;

    /// <summary>Returns the content; null if the file does not exist or its checksum is wrong.</summary>
    /// <exception cref="InvalidDataException">The file is intact, but has a different format version.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static byte[]? Read(IFileSystem files, string path)
    {
        // FileNotFoundException proves nothing: .NET also throws it for an assembly that it cannot open.
        if (!files.FileExists(path))
        {
            return null;
        }

        using var file = files.Open(path, FileOpening.Read);
        var bytes = new byte[file.Length];
        var isValid = file.Read(0, bytes) == bytes.Length && bytes.Length > sizeof(uint)
            && BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(^4)) == Crc32C.Of(bytes.AsSpan(..^4));
        if (isValid && bytes[0] != Version)
        {
            throw OtherFormat(path);
        }

        return isValid ? bytes[1..^4] : null;
    }

    /// <summary>An unknown format must not count as damage, or all nodes would delete their replicas.</summary>
    public static InvalidDataException OtherFormat(string path) => new(
        $"'{path}' has a format that this version cannot read. No job was changed. Start the version that wrote it, "
        + "or a later one. See docs/upgrade.md.");

    /// <summary>Writes and syncs a file, but not its directory.</summary>
    public static void Write(IFileSystem files, string path, ReadOnlySpan<byte> content)
    {
        var writer = new ByteWriter(1 + content.Length + sizeof(uint));
        writer.U8(Version);
        writer.Raw(content);
        writer.U32(Crc32C.Of(writer.Written));
        using var file = files.Open(path, FileOpening.Create);
        file.Write(0, writer.Written);
        file.Sync();
    }

    /// <summary>Replaces a file atomically and durably.</summary>
    /// <exception cref="StorageFullException">The disk has no room; the old file is unchanged.</exception>
    public static void Replace(IFileSystem files, string path, ReadOnlySpan<byte> content)
    {
        try
        {
            Write(files, path + Unfinished, content);
            files.Rename(path + Unfinished, path);
        }
        catch (StorageFullException)
        {
            files.DeleteFile(path + Unfinished);
            throw;
        }

        files.SyncDirectory(Path.GetDirectoryName(path)!);
    }
}
