using System.Buffers.Binary;
using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>Makes the keys of rows: a <see cref="RowSpace"/>, then fields whose bytes sort like their values.</summary>
internal static class RowKeys
{
    /// <summary>The row in which a checkpoint saves the state that is kept in memory.</summary>
    public static readonly byte[] Meta = [RowSpace.Meta, (byte)'m'];

    /// <summary>Returns the key for a job's id, which is valid until the writer's next change.</summary>
    public static ReadOnlySpan<byte> WriteJob(ByteWriter writer, JobKey key)
    {
        writer.Clear();
        writer.U8(RowSpace.Jobs);
        writer.Raw(key.Bytes);
        return writer.Written;
    }

    public static void WriteOrdered(ByteWriter writer, UnixMs time) =>
        BinaryPrimitives.WriteUInt64BigEndian(writer.Reserve(8), (ulong)time.Value ^ (1UL << 63));

    public static void WriteBacklogPrefix(ByteWriter writer, RouteKey route)
    {
        writer.U8(RowSpace.Backlog);
        BinaryPrimitives.WriteUInt16BigEndian(writer.Reserve(2), (ushort)route.Bytes.Length);
        writer.Raw(route.Bytes);
    }

    public static byte[] DueFrom(DuePosition position) =>
        [RowSpace.Due, .. Ordered(position.Due), .. position.Key.Bytes];

    public static byte[] BacklogPrefix(RouteKey route)
    {
        var writer = new ByteWriter(3 + route.Bytes.Length);
        WriteBacklogPrefix(writer, route);
        return writer.Written.ToArray();
    }

    /// <summary>Returns the prefix of a collection's ids. An empty name stands for all.</summary>
    public static byte[] CollectionPrefix(byte space, string database, string collection) =>
        [space, .. Part(database), .. Part(collection)];

    /// <summary>Returns a name in UTF-8 and a zero byte, or nothing for an empty name.</summary>
    public static byte[] Part(string name)
    {
        var bytes = name.Length == 0 ? [] : new byte[System.Text.Encoding.UTF8.GetByteCount(name) + 1];
        System.Text.Encoding.UTF8.GetBytes(name, bytes);
        return bytes;
    }

    /// <summary>Returns the first key after all keys with a prefix.</summary>
    public static byte[] After(byte[] prefix)
    {
        var after = prefix.AsSpan().ToArray();
        for (var i = after.Length - 1; i >= 0; i--)
        {
            if (++after[i] != 0)
            {
                return after;
            }
        }

        Invariant.Fail("a prefix of nothing but 0xFF");
        return after;
    }

    public static UnixMs ReadDue(ReadOnlySpan<byte> key, int prefixBytes) =>
        new((long)(BinaryPrimitives.ReadUInt64BigEndian(key[prefixBytes..]) ^ (1UL << 63)));

    public static DuePosition ReadPosition(ReadOnlySpan<byte> key, int prefixBytes) =>
        new(ReadDue(key, prefixBytes), JobOf(key[(prefixBytes + 8)..]));

    /// <summary>Decodes the job at the end of a row's key.</summary>
    public static JobKey JobOf(ReadOnlySpan<byte> bytes)
    {
        var isKey = JobKey.TryDecode(bytes, out var job);
        Invariant.Require(isKey);
        return job;
    }

    public static byte[] Ordered(UnixMs time)
    {
        var bytes = new byte[8];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, (ulong)time.Value ^ (1UL << 63));
        return bytes;
    }
}
