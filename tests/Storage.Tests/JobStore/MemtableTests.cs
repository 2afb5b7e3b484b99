using System.Text;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Replication;
using TimeMachine.Simulation.Files;
using TimeMachine.Simulation.Rows;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Storage.Tests.JobStore;

/// <summary>Rows in sorted runs, in frozen memtables and on disk are read like one sorted table.</summary>
public sealed class MemtableTests : IDisposable
{
    private const int KeyCount = 6_000;
    private static readonly int[] ValueSizes = [0, 1, 30, 200, 2_044, 2_045, 65_531];
    private readonly RowTree _tree = RowTree.Open(new SimFileSystem(), "/store/rows", new JobStoreOptions());
    private readonly MemoryRowStore _model = new();
    private SplitMix64 _draw = new(5);

    [Fact]
    public void Reads_agree_with_a_model_however_many_memtables_are_frozen()
    {
        for (var round = 1; round <= 8; round++)
        {
            Change(count: 500 * round);

            AssertReads(count: 20);

            _tree.Freeze();
            if (round % 3 == 0)
            {
                _tree.Merge();
            }
        }
    }

    [Fact]
    public void Reads_agree_with_a_model_when_they_follow_few_writes_each()
    {
        for (var round = 1; round <= 80; round++)
        {
            Change(count: round % 30 == 0 ? 100 : 20);

            AssertReads(count: 1);
        }
    }

    [Fact]
    public async Task Reads_and_writes_are_right_while_another_thread_merges()
    {
        for (var round = 0; round < 10; round++)
        {
            Change(count: 2_000);
            _tree.Freeze();

            var merge = Task.Run(() => _tree.Merge(), TestContext.Current.CancellationToken);
            Change(count: 100);
            _tree.Snapshot().Dispose();
            AssertReads(count: 10);
            await merge;

            AssertReads(count: 2);
        }
    }

    [Fact]
    public void A_snapshot_is_not_affected_by_later_writes_and_merges()
    {
        Change(count: 3_000);
        _tree.Freeze();
        _tree.Merge();
        Change(count: 3_000);
        var expected = Scan(_model, [], [0xFF]);
        using var snapshot = _tree.Snapshot();

        Change(count: 3_000);
        _tree.Freeze();
        _tree.Merge();

        var rows = new List<string>();
        while (snapshot.TryRead(out var row))
        {
            rows.Add(TextOf(row));
        }

        Assert.Equal(expected, rows);
    }

    public void Dispose() => _tree.Dispose();

    private static string TextOf(StoredRow row) =>
        $"{Convert.ToHexString(row.Key.Span)} {row.Value.Length} {Crc32C.Of(row.Value.Span)}";

    private static string? Find(IRowStore store, byte[] key) =>
        store.TryGet(key, out var value) ? TextOf(new StoredRow(key, value)) : null;

    private static List<string> Scan(IRowStore store, byte[] from, byte[] to)
    {
        var rows = new List<StoredRow>();
        store.Scan(from, to, int.MaxValue, rows);
        return [.. rows.Where(static row => !row.IsDeleted).Select(TextOf)];
    }

    /// <summary>Keys have odd and even lengths, and many are a prefix of others. A few are very long.</summary>
    private byte[] AKey() =>
        Encoding.UTF8.GetBytes($"{_draw.Below(KeyCount)}".PadRight(_draw.Chance(1, 200) ? 3_000 : 0));

    private void Change(int count)
    {
        for (var change = 0; change < count; change++)
        {
            var (key, value) = (AKey(), new byte[ValueSizes[_draw.Below(_draw.Chance(1, 50) ? ValueSizes.Length : 4)]]);
            Array.Fill(value, (byte)change);
            Action<IRowStore> apply = _draw.Chance(1, 4) ? rows => rows.Delete(key) : rows => rows.Put(key, value);
            apply(_model);
            apply(_tree);
        }
    }

    private void AssertReads(int count)
    {
        for (var read = 0; read < count; read++)
        {
            var keys = Enumerable.Range(0, 50).Select(_ => AKey()).OrderBy(Convert.ToHexString).ToList();
            Assert.Equal(Scan(_model, keys[10], keys[20]), Scan(_tree, keys[10], keys[20]));
            Assert.Equal(keys.ConvertAll(key => Find(_model, key)), keys.ConvertAll(key => Find(_tree, key)));
        }
    }
}
