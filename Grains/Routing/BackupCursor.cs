using System.Buffers.Text;
using System.Globalization;

namespace TimeMachine.Grains.Routing;

/// <summary>The position in a backup: the jobs of each vnode, then databases, API keys and routes.</summary>
/// <param name="VNode">The vnode to read. The three numbers after the last one mean databases, keys and routes.</param>
/// <param name="After">The key at which reading resumes; empty at the beginning.</param>
/// <remarks>Routes are read last, so the backup has the route of each job, unless the route was deleted.</remarks>
internal sealed record BackupCursor(int VNode, ReadOnlyMemory<byte> After)
{
    public string Encode() => string.Create(
        CultureInfo.InvariantCulture, $"{VNode}.{Base64Url.EncodeToString(After.Span)}");

    /// <summary>Decodes a client's cursor; null if it is invalid.</summary>
    public static BackupCursor? Decode(string? text, int vnodeCount)
    {
        if (text is null)
        {
            return new BackupCursor(0, default);
        }

        var cut = text.IndexOf('.', StringComparison.Ordinal);
        var number = text.AsSpan(0, Math.Max(0, cut));
        var isNumber = int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var vnode);
        return isNumber && vnode <= vnodeCount + 2 && Base64Url.IsValid(text.AsSpan(cut + 1))
            ? new BackupCursor(vnode, Base64Url.DecodeFromChars(text.AsSpan(cut + 1)))
            : null;
    }
}
