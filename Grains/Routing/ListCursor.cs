using System.Globalization;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Grains.Routing;

/// <summary>A page begins after the job <paramref name="After"/>; if that is empty, at the vnode's start.</summary>
internal sealed record ListCursor(int VNode, JobKey After)
{
    /// <summary>Encodes the cursor for clients: the vnode, then the job's key in URL-safe base64.</summary>
    public string Encode() => string.Create(CultureInfo.InvariantCulture, $"{VNode}.") + (After.IsEmpty
        ? ""
        : Convert.ToBase64String(After.Bytes).Replace('+', '-').Replace('/', '_').TrimEnd('='));

    /// <summary>Decodes a client's cursor; null if it is invalid.</summary>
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

        var base64 = text[(cut + 1)..].Replace('-', '+').Replace('_', '/');
        base64 += new string('=', (4 - (base64.Length % 4)) % 4);
        var bytes = new byte[base64.Length];
        var isKey = Convert.TryFromBase64String(base64, bytes, out var length)
            && JobKey.TryDecode(bytes.AsSpan(0, length), out _);
        if (!isKey)
        {
            return null;
        }

        JobKey.TryDecode(bytes.AsSpan(0, length), out var key);
        var isOfCollection = key.Database == database && key.Collection == collection;
        return isOfCollection ? new ListCursor(vnode, key) : null;
    }
}
