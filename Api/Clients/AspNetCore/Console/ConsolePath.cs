using System.Buffers.Text;
using System.Text;
using System.Text.Unicode;

namespace TimeMachine.AspNetCore;

/// <summary>Reads the names in the path of a request from a mapped console.</summary>
/// <remarks>Proxies and web servers decode percent signs, resolve dot segments, and give a meaning to file extensions.
/// So the console writes each name that is not a plain word as a tilde and its UTF-8 in base64url.</remarks>
internal static class ConsolePath
{
    /// <summary>Returns the names in a path that the web server has decoded; null if one is invalid or ambiguous.
    /// </summary>
    public static string[]? NamesOf(string path)
    {
        var names = Array.ConvertAll(path.Split('/'), Decode);
        return Array.TrueForAll(names, RestPath.IsName) ? [.. names.OfType<string>()] : null;
    }

    private static string? Decode(string segment)
    {
        if (segment is not ['~', .. var encoded])
        {
            // ASP.NET Core turns both "%2F" and "%252F" into "%2F".
            return segment.Contains('%', StringComparison.Ordinal) ? null : segment;
        }

        if (!Base64Url.IsValid(encoded))
        {
            return null;
        }

        var bytes = Base64Url.DecodeFromChars(encoded);
        return Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes) : null;
    }
}
