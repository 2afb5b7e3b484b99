using System.Formats.Tar;
using System.IO.Compression;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Log;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Grains.Sealing;
using TimeMachine.Silo.Tests;
using TimeMachine.Simulation.Files;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.JobStore;
using TimeMachine.Storage.Legacy;
using TimeMachine.Storage.RaftLog;

namespace TimeMachine.Storage.Tests.Legacy;

/// <summary>The directories of a node that the release of format 1 has written, on a simulated disk.</summary>
internal sealed class OldNode
{
    private static readonly Lazy<List<(string Path, byte[] Content)>> Archive = new(ReadArchive);

    public OldNode(int number)
    {
        var prefix = $"node{number}";
        var own = Archive.Value.Where(file => file.Path.StartsWith(prefix, StringComparison.Ordinal));
        foreach (var (name, content) in own)
        {
            var path = name[prefix.Length..];
            Files.CreateDirectory(Path.GetDirectoryName(path)!);
            using var file = Files.Open(path, FileOpening.Create);
            file.Write(0, content);
            file.Sync();
            Files.SyncDirectory(Path.GetDirectoryName(path)!);
        }
    }

    public SimFileSystem Files { get; } = new() { BlockBytes = 65_536 };

    public MigrationOptions Options { get; init; } = new()
    {
        DataDirectory = "/data",
        LogDirectory = "/raft",
        Log = new LogOptions { SegmentBytes = 1 << 20, ReserveBytes = 0 },
        Seal = new RouteSeal([new byte[32]]).Seal,
    };

    public Migration Migration => new(Files, Options);

    public static string PathOf(string name) => Path.Combine(Repository.Root, "tests/Releases/0b0856d/data", name);

    /// <summary>Does what a starting node does.</summary>
    public void Start()
    {
        if (Migration.IsNeeded)
        {
            Migration.Run(static _ => { });
        }
    }

    public List<string> Paths(string directory = "/") =>
        [.. Files.Files(directory), .. Files.Directories(directory).SelectMany(Paths)];

    /// <summary>Returns a checksum of each file outside the migration's own directories.</summary>
    public List<(string Path, uint Crc)> Checksums() =>
    [
        .. Paths().Where(static path => !path.Contains("migration", StringComparison.Ordinal))
            .Where(static path => path != "/data/identity.new")
            .Select(path => (path, Core.Encoding.Crc32C.Of(Files.Content(path)))),
    ];

    /// <summary>Opens the converted replicas, and returns their content hashes after each entry of their logs.
    /// </summary>
    public List<(int Group, long Index, UInt128 Hash)> Replay()
    {
        var (rules, hashes) = (Migration.WithOldRules(new NodeOptions()), new List<(int, long, UInt128)>());
        using var log = LogDirectory.Open(Files, "/raft", Options.Log.SegmentBytes);
        using var images = log.ReadImages();
        var tag = IdentityFile.Read(Files, "/data", out _)!.Tag;
        foreach (var group in LogRecovery.Recover(Options.Log with { LogId = tag }, images.All, default).Groups)
        {
            using var store = new RowDisk(Files, "/data/store", Options.JobStore).Open(group.Group, group.Replica);
            var machine = group.Group.IsSystem
                ? SystemStateMachine.Load(store.Rows, rules.System)
                : (IStateMachine)JobStateMachine.Load(store.Rows, rules.Jobs);
            hashes.Add((group.Group.Value, machine.Applied.Value, machine.ContentHash));
            foreach (var entry in group.Entries)
            {
                machine.Apply(entry.Index, entry.Term, (EntryKind)entry.Kind, entry.Payload, new ApplyOutput());
                hashes.Add((group.Group.Value, entry.Index.Value, machine.ContentHash));
            }
        }

        return hashes;
    }

    /// <summary>Leaves out the empty slots of the logs, which only cost time.</summary>
    private static List<(string Path, byte[] Content)> ReadArchive()
    {
        using var packed = File.OpenRead(PathOf("sqlite.tar.gz"));
        using var tar = new TarReader(new GZipStream(packed, CompressionMode.Decompress));
        var files = new List<(string Path, byte[] Content)>();
        while (tar.GetNextEntry() is { } entry)
        {
            using var content = new MemoryStream();
            entry.DataStream?.CopyTo(content);
            files.Add((entry.Name, content.ToArray()));
        }

        return files.FindAll(static file => file.Content.AsSpan().ContainsAnyExcept((byte)0));
    }
}
