using System.Buffers.Binary;
using System.Numerics;

namespace TimeMachine.Grains.Backups;

/// <summary>The checked fields of a page. Format: docs/formats/backup.md.</summary>
/// <param name="Kind">One of <see cref="Kinds"/>.</param>
/// <param name="Count">The number of records.</param>
/// <param name="Offset">The highest offset that the vnode or the routes had.</param>
/// <param name="Due">When the unfinished jobs are due, in ms since 1970.</param>
/// <param name="ActiveRoutes">The routes that were not paused.</param>
public sealed record BackupPageLine(
    string Kind, long Count, long Offset, List<long> Due, List<(string Db, string Id)> ActiveRoutes)
{
    /// <summary>The highest offset that a node restores.</summary>
    public const long OffsetMax = (1L << 37) - (1L << 32);

    private const int RecordsMax = 4_096;
    private const byte DataVersion = 1;

    /// <summary>The version of a page in which a route has opening hours.</summary>
    private const byte HoursVersion = 2;

    /// <summary>In the order of their numbers in the data, from 1.</summary>
    public static IReadOnlyList<string> Kinds { get; } = ["jobs", "routes", "databases", "keys", "schedules"];

    /// <exception cref="InvalidDataException">A field is malformed, or contradicts another one.</exception>
    internal static BackupPageLine Read(BackupLine line)
    {
        var page = new BackupPageLine(
            line.TextOf("kind"),
            line.NumberOf("count", RecordsMax),
            line.NumberOf("offset", OffsetMax),
            line.NumbersOf("due"),
            line.RoutesOf("active_routes"));
        var data = line.BytesOf("data");
        var refusal =
            !Kinds.Contains(page.Kind) ? line.Refusal("kind", "one of " + string.Join(", ", Kinds))
            : !HasChecksum(data) ? line.Refusal("'data' has a wrong checksum")
            : !page.IsHeadOf(data) ? line.Refusal($"'data' does not hold {page.Count} {page.Kind} in a known form")
            : page.Due.Count > page.CountOf("jobs") ? line.Refusal("'due' has more times than the page has jobs")
            : page.ActiveRoutes.Count > page.CountOf("routes") ? line.Refusal("'active_routes' has too many routes")
            : null;
        return refusal is null ? page : throw refusal;
    }

    private long CountOf(string kind) => Kind == kind ? Count : 0;

    /// <summary>The data begins with its version, its kind and its count, of which each byte has seven bits.</summary>
    private bool IsHeadOf(ReadOnlySpan<byte> data)
    {
        var kind = (byte)(Kinds.TakeWhile(other => other != Kind).Count() + 1);
        byte[] count = Count < 0x80 ? [(byte)Count] : [(byte)(Count | 0x80), (byte)(Count >> 7)];
        return data.StartsWith([DataVersion, kind, .. count])
            || (Kind == "routes" && data.StartsWith([HoursVersion, kind, .. count]));
    }

    private static bool HasChecksum(ReadOnlySpan<byte> data)
    {
        if (data.Length <= sizeof(uint))
        {
            return false;
        }

        var crc = uint.MaxValue;
        foreach (var one in data[..^sizeof(uint)])
        {
            crc = BitOperations.Crc32C(crc, one);
        }

        return ~crc == BinaryPrimitives.ReadUInt32LittleEndian(data[^sizeof(uint)..]);
    }
}
