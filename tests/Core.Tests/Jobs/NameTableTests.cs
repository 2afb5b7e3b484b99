using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Tests.Jobs;

public sealed class NameTableTests
{
    private readonly NameTable<long> _table = new();

    [Fact]
    public void It_agrees_with_a_sorted_dictionary()
    {
        var expected = new SortedDictionary<string, long>(StringComparer.Ordinal);
        var draws = new SplitMix64(1);

        for (var step = 1; step <= 5_000; step++)
        {
            var name = $"{draws.Next() % 300}";
            var index = _table.FindOrAdd(BytesOf(name));
            _table.ValueAt(index) += step;
            expected[name] = expected.GetValueOrDefault(name) + step;
            if (draws.Next() % 3 == 0)
            {
                _table.RemoveAt(index);
                expected.Remove(name);
            }

            if (step % 500 == 0)
            {
                _table.RemoveAll(static value => value % 3 != 0);
                expected.Where(static pair => pair.Value % 3 != 0).ToList().ForEach(pair => expected.Remove(pair.Key));
            }

            Assert.Equal(expected.GetValueOrDefault(name), _table.Of(BytesOf(name)));
            Assert.True(expected.SequenceEqual(Enumerable.Range(0, _table.Count).Select(EntryAt)));
        }
    }

    [Fact]
    public void An_entry_takes_little_more_than_its_name_and_value_and_a_removed_one_nothing()
    {
        for (var number = 0; number < 10_000; number++)
        {
            _table.FindOrAdd(BytesOf($"{number:0000}"));
        }

        var fullBytes = _table.Bytes;
        _table.RemoveAll(static _ => true);

        Assert.InRange(fullBytes, 10_000 * 16, 10_000 * 18);
        Assert.Equal(0, _table.Bytes);
    }

    private static byte[] BytesOf(string name) => System.Text.Encoding.UTF8.GetBytes(name);

    private KeyValuePair<string, long> EntryAt(int index) =>
        new(System.Text.Encoding.UTF8.GetString(_table.NameAt(index)), _table.ValueAt(index));
}
