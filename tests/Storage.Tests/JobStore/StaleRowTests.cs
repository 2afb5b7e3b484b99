using TimeMachine.Core.Jobs;
using TimeMachine.Core.Replication;
using TimeMachine.Simulation.Files;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Storage.Tests.JobStore;

/// <summary>Two trees with the same keys share a cache. Whatever happens between a probe, its load and a read, each
/// tree reads like a dictionary.</summary>
public sealed class StaleRowTests
{
    [Theory]
    [InlineData(1, 4)]
    [InlineData(2, 32)]
    [InlineData(3, 256)]
    [InlineData(4, 32_768)]
    public void No_read_returns_an_outdated_row_or_that_of_another_tree(ulong seed, int cacheKib)
    {
        var later = new List<Action>();
        var limits = new StoreLimits { CacheBytesMax = cacheKib * 1_024, ShortMergeBytesMax = 8_000 };
        using var shared = new StoreResources(limits) { RunLongMerge = later.Add, Rest = static _ => { } };
        using var first = new CheckedTree(shared, later, 2 * seed);
        using var second = new CheckedTree(shared, later, (2 * seed) + 1);
        var draws = new SplitMix64(~seed);

        for (var step = 0; step < 5_000; step++)
        {
            first.Step();
            second.Step();
            if (later.Count > 0 && draws.Chance(1, 2))
            {
                var index = (int)draws.Below(later.Count);
                later[index]();
                later.RemoveAt(index);
            }

            Assert.InRange(shared.Rows.Bytes, 0, limits.FoundBytesMax);
        }

        Assert.True(shared.SearchCount > shared.OwnerSearchCount, "no load has searched");
    }

    private sealed class CheckedTree : IDisposable
    {
        private const int KeyCount = 40;
        private static readonly JobStoreOptions Options = new() { SegmentKibMin = 4, MergeSegmentsMin = 3 };
        private readonly StoreResources _shared;
        private readonly List<Action> _later;
        private SplitMix64 _draws;
        private SimFileSystem _disk = new();
        private RowTree _tree;
        private Dictionary<byte, byte[]> _rows = [];
        private Dictionary<byte, byte[]> _frozen = [];
        private Dictionary<byte, byte[]> _durable = [];

        public CheckedTree(StoreResources shared, List<Action> later, ulong seed)
        {
            _shared = shared;
            _later = later;
            _draws = new SplitMix64(seed);
            _tree = Open();
        }

        public void Step()
        {
            var number = (byte)_draws.Below(KeyCount);
            Action step = _draws.Below(1_000) switch
            {
                < 100 => () => ScanDue(number, (byte)(number + _draws.Between(1, 6))),
                < 400 => () => Read(number),
                < 800 => () => Probe(number),
                < 920 => () => Put(number),
                < 965 => () => Delete(number),
                < 985 => Freeze,
                < 994 => Merge,
                < 996 => () => _tree.Files.TryErase(default),
                < 999 => Restart,
                _ => Replace,
            };
            step();
        }

        public void Dispose() => _tree.Dispose();

        private static byte[] KeyOf(byte number) => [number % 2 == 0 ? RowSpace.Jobs : RowSpace.Due, number];

        private RowTree Open() => RowTree.Open(_disk, "/store/rows", Options, _shared);

        private void Read(byte number)
        {
            Assert.Equal(_rows.ContainsKey(number), _tree.TryGet(KeyOf(number), out var value));
            Assert.True(value.Span.SequenceEqual(_rows.GetValueOrDefault(number)));
        }

        private void ScanDue(byte first, byte end)
        {
            byte[] from = [RowSpace.Due, first];
            byte[] to = [RowSpace.Due, end];
            if (_tree.Cache is { } cache && !cache.HasPage(from, to, KeyCount))
            {
                _later.Add(() => cache.LoadPage(from, to, KeyCount));
            }

            var rows = new List<StoredRow>();
            _tree.Scan(from, to, KeyCount, rows);
            rows.RemoveAll(static row => row.IsDeleted);
            var expected = _rows.Keys.Where(number => number % 2 == 1 && number >= first && number < end).Order();
            Assert.Equal(expected, rows.Select(static row => row.Key.Span[1]));
            Assert.All(rows, row => Assert.True(row.Value.Span.SequenceEqual(_rows[row.Key.Span[1]])));
        }

        private void Probe(byte number)
        {
            if (_tree.Cache is not { } cache)
            {
                return;
            }

            if (cache.Has(KeyOf(number), out var exists) && cache.TryPeek(KeyOf(number), out var value))
            {
                Assert.Equal(_rows.ContainsKey(number), exists);
                Assert.True(value.Span.SequenceEqual(_rows.GetValueOrDefault(number)));
            }
            else
            {
                _later.Add(() => cache.Load(KeyOf(number)));
            }
        }

        private void Put(byte number)
        {
            var value = new byte[_draws.Below(1L << (int)_draws.Between(1, 15))];
            Array.Fill(value, (byte)_draws.Next());
            _tree.Put(KeyOf(number), value);
            _rows[number] = value;
        }

        private void Delete(byte number)
        {
            _tree.Delete(KeyOf(number));
            _rows.Remove(number);
        }

        /// <summary>A snapshot freezes the memtable too.</summary>
        private void Freeze()
        {
            using var snapshot = _draws.Chance(1, 4) ? _tree.Snapshot() : null;
            _tree.Freeze();
            _frozen = new(_rows);
        }

        private void Merge()
        {
            _tree.Merge();
            _durable = _frozen;
        }

        private void Restart()
        {
            _tree.Dispose();
            _tree = Open();
            _rows = new(_durable);
            _frozen = _durable;
        }

        /// <summary>As after a drop or an installed snapshot, other rows get the same paths and segment ids.</summary>
        private void Replace()
        {
            _disk = new SimFileSystem();
            _durable = [];
            Restart();
        }
    }
}
