using System.IO.Compression;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Simulation.Rows;
using TimeMachine.Storage.Legacy;

namespace TimeMachine.Storage.Tests.Legacy;

/// <summary>Entries and checkpoints that the release of format 1 itself has written: see RecordEntries.cs.</summary>
public sealed class OldRulesTests
{
    private static readonly NodeOptions Options = Migration.WithOldRules(new NodeOptions());
    private static readonly OldSystemEntry SystemEntries = new(static route => route);

    [Fact]
    public void A_vnode_that_replays_old_entries_equals_one_that_converts_a_later_checkpoint()
    {
        var checkpoints = Replay(
            Recorded()[0],
            static store => JobStateMachine.Load(store, Options.Jobs),
            static store => new OldJobState(store),
            static payload => OldJobEntry.Convert(payload));

        Assert.Equal(40, checkpoints);
    }

    [Fact]
    public void A_system_group_that_replays_old_entries_equals_one_that_converts_a_later_checkpoint()
    {
        var checkpoints = Replay(
            Recorded()[1],
            static store => SystemStateMachine.Load(store, Options.System),
            static store => new OldSystemState(store, SystemEntries),
            static payload => SystemEntries.Convert(payload));

        Assert.Equal(6, checkpoints);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_checkpoint_that_lacks_its_last_row_is_refused(int group)
    {
        var store = new MemoryRowStore();
        var state = group == 0 ? new OldJobState(store) : (IOldState)new OldSystemState(store, SystemEntries);
        Recorded()[group][^1].Rows[..^1].ForEach(row => state.Add(row.Key.Span, row.Value));

        var refused = Assert.Throws<InvalidDataException>(() => state.Finish());

        Assert.Contains("do not match the checksum", refused.Message, StringComparison.Ordinal);
    }

    /// <summary>One replica replays everything. Another one begins anew from each converted checkpoint.</summary>
    private static int Replay(
        List<Step> steps,
        Func<IRowStore, IStateMachine> load,
        Func<IRowStore, IOldState> begin,
        Func<byte[], byte[]> convert)
    {
        var (replaying, converted, count) = (load(new MemoryRowStore()), load(new MemoryRowStore()), 0);
        foreach (var (payload, rows) in steps)
        {
            var (index, entry) = (replaying.Applied + 1, convert(payload));
            replaying.Apply(index, new Term(1), EntryKind.Commands, entry, new ApplyOutput());
            converted.Apply(index, new Term(1), EntryKind.Commands, entry, new ApplyOutput());
            Assert.Equal(replaying.ContentHash, converted.ContentHash);
            if (rows.Count > 0)
            {
                var store = new MemoryRowStore();
                var state = begin(store);
                rows.ForEach(row => state.Add(row.Key.Span, row.Value));
                Assert.Equal(index, state.Finish());
                (converted, count) = (load(store), count + 1);
                Assert.True(replaying.ContentHash == converted.ContentHash, $"The states differ at {index}.");
            }
        }

        return count;
    }

    private static List<Step>[] Recorded()
    {
        using var file = File.OpenRead(OldNode.PathOf("entries.gz"));
        using var reader = new BinaryReader(new GZipStream(file, CompressionMode.Decompress));
        return [List(() => new Step(Bytes(), List(Row))), List(() => new Step(Bytes(), List(Row)))];

        byte[] Bytes() => reader.ReadBytes(reader.ReadInt32());

        StoredRow Row() => new(Bytes(), Bytes());

        List<T> List<T>(Func<T> read) => [.. Enumerable.Range(0, reader.ReadInt32()).Select(_ => read())];
    }

    private sealed record Step(byte[] Payload, List<StoredRow> Rows);
}
