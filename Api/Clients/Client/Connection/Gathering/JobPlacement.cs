using System.Buffers.Binary;
using System.IO.Hashing;
using System.Text;

namespace TimeMachine.Client;

/// <summary>Computes the vnode of a job as the nodes do. Stored data depends on this rule, so it never changes.
/// </summary>
internal static class JobPlacement
{
    /// <summary>Jobs with longer names are not aimed.</summary>
    private const int CharsMax = 1_024;

    /// <summary>Returns the vnode; null if the names are too long.</summary>
    public static int? VNodeOf(JobTarget job, string? key, int vnodeCount)
    {
        var id = (job.Id ?? IdOf(job, key!)).AsSpan();
        if (id.IndexOf('{') is >= 0 and var open && id[(open + 1)..].IndexOf('}') is > 0 and var length)
        {
            id = id.Slice(open + 1, length);
        }

        var chars = job.Database.Length + job.Collection.Length + id.Length;
        if (chars > CharsMax)
        {
            return null;
        }

        Span<byte> bytes = stackalloc byte[Encoding.UTF8.GetMaxByteCount(chars) + (3 * sizeof(int))];
        var end = Put(bytes, job.Database);
        end += Put(bytes[end..], job.Collection);
        end += Put(bytes[end..], id);
        return (int)(XxHash3.HashToUInt64(bytes[..end]) % (ulong)vnodeCount);
    }

    /// <summary>Returns the id that the cluster derives from an idempotency key.</summary>
    private static string IdOf(JobTarget job, string key)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes, Encoding.UTF8);
        foreach (var part in (ReadOnlySpan<string>)[key, "id", job.Database, job.Collection])
        {
            writer.Write(part);
        }

        // A single create counts as the first job of a batch.
        writer.Write7BitEncodedInt(0);
        return Convert.ToHexStringLower(XxHash128.Hash(bytes.GetBuffer().AsSpan(0, (int)bytes.Length)));
    }

    private static int Put(Span<byte> bytes, ReadOnlySpan<char> name)
    {
        var length = Encoding.UTF8.GetBytes(name, bytes[sizeof(int)..]);
        BinaryPrimitives.WriteInt32LittleEndian(bytes, length);
        return sizeof(int) + length;
    }
}
