using System.Buffers.Text;
using System.Globalization;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Grains.Routing;

/// <summary>A page begins after the job <paramref name="After"/>; if that is empty, at the vnode's start.</summary>
internal sealed record ListCursor(int VNode, JobKey After)
{
    /// <summary>Encodes the cursor for clients: the vnode, then the job's key in URL-safe base64.</summary>
    public string Encode() =>
        string.Create(CultureInfo.InvariantCulture, $"{VNode}.{Base64Url.EncodeToString(After.Bytes)}");

    /// <summary>Decodes a client's cursor; null if it is invalid. An empty collection stands for all.</summary>
    public static ListCursor? Decode(string text, string database, string collection, int vnodeCount)
    {
        var cut = text.IndexOf('.', StringComparison.Ordinal);
        var number = text.AsSpan(0, Math.Max(0, cut));
        if (cut < 0 || !int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var vnode)
            || vnode >= vnodeCount)
        {
            return null;
        }

        if (cut == text.Length - 1)
        {
            return new ListCursor(vnode, default);
        }

        var base64 = text.AsSpan(cut + 1);
        return Base64Url.IsValid(base64) && JobKey.TryDecode(Base64Url.DecodeFromChars(base64), out var key)
            && key.Database == database && (collection.Length == 0 || key.Collection == collection)
            ? new ListCursor(vnode, key)
            : null;
    }
}
