using System.Formats.Tar;
using System.IO.Compression;

namespace TimeMachine.Silo.Tests.Local;

/// <summary>The directories that tests/Releases/LocalRecorder.cs has written with released packages.</summary>
internal static class UnpackedDirectory
{
    public const string OfVersion040 = "0d175f1c/data/local.tar.gz";
    private static readonly string Folder = Path.Combine(Repository.Root, "tests", "Releases");

    public static IEnumerable<string> Archives => Find("*local.tar.gz");

    /// <summary>The directories after a loss, a repair and a fill. Each contains the file 'backup'.</summary>
    public static IEnumerable<string> RepairedArchives => Find("repaired.tar.gz");

    /// <returns>The new directory 'jobs' in the parent.</returns>
    public static string Create(string archive, string parent)
    {
        var directory = Directory.CreateDirectory(Path.Combine(parent, "jobs")).FullName;
        using var tar = new GZipStream(File.OpenRead(Path.Combine(Folder, archive)), CompressionMode.Decompress);
        TarFile.ExtractToDirectory(tar, directory, overwriteFiles: false);
        return directory;
    }

    private static IEnumerable<string> Find(string pattern) => Directory
        .GetFiles(Folder, pattern, SearchOption.AllDirectories)
        .Select(static path => Path.GetRelativePath(Folder, path)).Order(StringComparer.Ordinal);
}
