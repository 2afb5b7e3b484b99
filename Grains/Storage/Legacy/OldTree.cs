using System.Globalization;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Replication;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.JobStore;
using ZoneTree;
using ZoneTree.Comparers;
using ZoneTree.Options;
using ZoneTree.Serializers;

namespace TimeMachine.Storage.Legacy;

/// <summary>Reads a replica's job store of format 1: a ZoneTree with one level, whose segment has many parts.</summary>
internal static class OldTree
{
    /// <summary>Returns the rows of the last checkpoint, in key order. It returns none without a checkpoint.</summary>
    public static IEnumerable<StoredRow> Read(IFileSystem files, string replicaDirectory)
    {
        var generation = ReadGeneration(files, replicaDirectory).ToString(CultureInfo.InvariantCulture);
        var directory = Path.Combine(replicaDirectory, "rows-" + generation);
        using var treeFiles = new OldTreeFiles(files, directory);
        using var tree = new ZoneTreeFactory<Memory<byte>, Memory<byte>>(treeFiles)
            .SetDataDirectory(directory)
            .SetWriteAheadLogDirectory(Path.Combine(directory, "wal"))
            .SetLogger(new TreeLog())
            .SetComparer(new ByteArrayLexicographicComparerAscending())
            .SetKeySerializer(new ByteArraySerializer())
            .SetValueSerializer(new ByteArraySerializer())
            .Configure(Configure)
            .OpenOrCreate();
        using var rows = tree.CreateIterator(
            IteratorType.NoRefresh, includeDeletedRecords: false, contributeToTheBlockCache: false);
        while (rows.Next())
        {
            yield return new StoredRow(rows.CurrentKey, RowTree.Checked(rows.CurrentKey.Span, rows.CurrentValue));
        }
    }

    private static uint ReadGeneration(IFileSystem files, string directory)
    {
        var path = Path.Combine(directory, "current");
        if (!files.FileExists(path))
        {
            return 1;
        }

        var bytes = OldTreeFiles.ReadAll(files, path);
        var reader = new ByteReader(bytes);
        reader.Closed(OldFields.Version, OldFields.Version);
        var (generation, crc) = (reader.U32(), reader.U32());
        return reader.AtEnd && crc == Crc32C.Of(bytes.AsSpan(..^sizeof(uint)))
            ? generation
            : throw OldFields.Malformed($"'{path}'");
    }

    private static void Configure(ZoneTreeOptions<Memory<byte>, Memory<byte>> tree)
    {
        tree.AllowUnsafeOptionValues = true;
        tree.WriteAheadLogOptions.WriteAheadLogMode = WriteAheadLogMode.None;
        tree.MutableSegmentMaxItemCount = int.MaxValue;
        tree.MutableSegmentBloomFilterBitsPerItem = 0;
        tree.DiskSegmentOptions.DiskSegmentMode = DiskSegmentMode.MultiPartDiskSegment;
        tree.DiskSegmentOptions.CompressionMethod = CompressionMethod.LZ4;
    }
}
