using System.Text;
using System.Text.RegularExpressions;
using TimeMachine.Core.Encoding;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.JobStore;
using TimeMachine.Testing.Node;

namespace TimeMachine.Api.Tests.Erasure;

/// <summary>Makes texts that occur nowhere by chance, and finds them in the files of nodes.</summary>
internal sealed class Markers
{
    public Markers(int seed)
    {
        // A palindrome is also found in a number that is stored with its bytes reversed.
        var half = new Random(seed).GetItems<char>("bcdfghjkmnpqrstvwxz", 4);
        Stem = new string([.. half, .. half.Reverse()]);
    }

    /// <summary>A marker is this text and a name, which shows the field that a finding comes from.</summary>
    public string Stem { get; }

    /// <summary>A marker in the form of a W3C trace id.</summary>
    public string TraceId => Convert.ToHexStringLower(Encoding.ASCII.GetBytes(Stem + Stem));

    public bool AreIn(string text) =>
        text.Contains(Stem, StringComparison.Ordinal) || text.Contains(TraceId, StringComparison.Ordinal);

    /// <summary>Lists the markers in a node's files, each as its name and the kind of its file.</summary>
    public SortedSet<string> FindIn(DiskNode node)
    {
        var found = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var path in PathsBelow(node.Files, DiskNode.Root))
        {
            var text = Encoding.Latin1.GetString([.. Read(node.Files, path), .. Decompress(node.Files, path)]);
            var kind = Path.GetFileName(path).Split('.', 2)[^1];
            found.UnionWith(Regex.Matches(text, $"{Stem}([a-z-]*)").Select(match => $"{match.Groups[1]} in {kind}"));
        }

        return found;
    }

    private static IEnumerable<string> PathsBelow(MemoryFileSystem files, string directory) =>
        files.Files(directory).Concat(files.Directories(directory).SelectMany(child => PathsBelow(files, child)));

    private static byte[] Read(MemoryFileSystem files, string path)
    {
        using var file = files.Open(path, FileOpening.Read);
        var bytes = new byte[file.Length];
        file.Read(0, bytes);
        return bytes;
    }

    private static byte[] Decompress(MemoryFileSystem files, string path)
    {
        if (Path.GetExtension(path) != ".z")
        {
            return [];
        }

        var group = Directory.GetParent(path)!.Parent!.Name.Split('-')[0];
        var seed = Crc32C.Of(Encoding.UTF8.GetBytes($"{group}/{Path.GetFileName(path)}"));
        using var blocks = BlockFile.Open(new PageFile(files.Open(path, FileOpening.Read)) { Seed = seed });
        using var content = new PooledBytes();
        if (blocks.Length > 0)
        {
            blocks.ReadBlocks(0, (int)blocks.Length, content);
        }

        return content.Span.ToArray();
    }
}
