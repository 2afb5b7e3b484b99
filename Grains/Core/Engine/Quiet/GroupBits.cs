using System.Numerics;

namespace TimeMachine.Core.Engine;

/// <summary>A set of groups. Group n is bit n % 8 of byte n / 8.</summary>
internal sealed class GroupBits
{
    private byte[] _bytes = [];

    public bool IsEmpty => !_bytes.AsSpan().ContainsAnyExcept((byte)0);

    public ReadOnlyMemory<byte> Bytes => _bytes.AsMemory(0, _bytes.AsSpan().LastIndexOfAnyExcept((byte)0) + 1);

    /// <summary>Replaces the list's content with the groups that only the first set has.</summary>
    public static void Subtract(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second, List<GroupId> into)
    {
        into.Clear();
        for (var i = first.CommonPrefixLength(second); i < first.Length; i++)
        {
            for (var bits = first[i] & ~(i < second.Length ? second[i] : 0); bits != 0; bits &= bits - 1)
            {
                into.Add(new GroupId((i * 8) + BitOperations.TrailingZeroCount(bits)));
            }
        }
    }

    public void Add(GroupId group)
    {
        Array.Resize(ref _bytes, Math.Max(_bytes.Length, (group.Value / 8) + 1));
        _bytes[group.Value / 8] |= (byte)(1 << (group.Value % 8));
    }

    /// <summary>Removes a group that was added before.</summary>
    public void Remove(GroupId group) => _bytes[group.Value / 8] &= (byte)~(1 << (group.Value % 8));
}
