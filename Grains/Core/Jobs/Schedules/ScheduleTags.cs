using System.Collections;
using System.IO.Hashing;

namespace TimeMachine.Core.Jobs.Schedules;

/// <summary>A Bloom filter of the tags of a vnode's schedules. It can prove that no schedule has a given tag, without
/// reading the schedules.</summary>
/// <remarks>It is neither stored nor replicated. Searches fill it when they need it. It has 8 KiB, so beyond about
/// 15,000 different tags, more and more searches read the schedules.</remarks>
internal sealed class ScheduleTags
{
    private const int BitCount = 1 << 16;
    private const int BitsPerTag = 3;

    /// <summary>A removed tag keeps its bits, so the filter is rebuilt after this many removals.</summary>
    private const int RemovalsMax = 1_000;

    private BitArray? _bits;
    private int _removalCount;

    /// <summary>The first row that a search must still add; null if the filter has all schedules.</summary>
    public byte[]? Unread { get; private set; } = [RowSpace.Schedules];

    /// <summary>Adds the rows from <see cref="Unread"/> on.</summary>
    /// <param name="rows">The keys and tags of the rows.</param>
    /// <param name="next">The key after them; null at the end of the schedules.</param>
    public void Fill(List<(JobKey Key, ScheduleRow Row)> rows, byte[]? next)
    {
        _bits ??= new BitArray(BitCount);
        rows.ForEach(one => Add(one.Key, TagsOf(one.Row)));
        Unread = next;
    }

    public void OnChange(JobKey key, ScheduleRow? old, ScheduleRow? next)
    {
        if (_bits is null || TagsOf(old) == TagsOf(next))
        {
            return;
        }

        Add(key, TagsOf(next));
        if (!TagsOf(old).IsEmpty && ++_removalCount == RemovalsMax)
        {
            _bits = null;
            _removalCount = 0;
            Unread = [RowSpace.Schedules];
        }
    }

    /// <summary>Returns false only if no schedule of a database has all of the tags.</summary>
    public bool MayHave(string database, JobTags tags) =>
        Unread is not null || BitsOf(System.Text.Encoding.UTF8.GetBytes(database), tags).TrueForAll(_bits!.Get);

    private static JobTags TagsOf(ScheduleRow? row) =>
        row is { State: not ScheduleState.Deleted } ? row.Definition.Content.Tags : default;

    private static List<int> BitsOf(ReadOnlySpan<byte> database, JobTags tags)
    {
        var bits = new List<int>();
        foreach (var tag in tags)
        {
            var hash = XxHash3.HashToUInt64(tag, (long)XxHash3.HashToUInt64(database));
            for (var i = 0; i < BitsPerTag; i++, hash /= BitCount)
            {
                bits.Add((int)(hash % BitCount));
            }
        }

        return bits;
    }

    private void Add(JobKey key, JobTags tags) =>
        BitsOf(key.Bytes[..key.Bytes.IndexOf((byte)0)], tags).ForEach(bit => _bits![bit] = true);
}
