using System.Security.Cryptography;
using System.Text;

namespace TimeMachine.Orleans;

/// <summary>Turns the names of Orleans into ids and tags, which are limited. Stored jobs and reminders depend on these
/// rules.</summary>
internal static class GrainNames
{
    /// <summary>The tag by which a search finds the jobs and ticks of a grain.</summary>
    public const string GrainTag = "grain";

    /// <summary>Three parts and two colons make an id of at most 200 characters.</summary>
    private const int TypeCharsMax = 50;
    private const int PartCharsMax = 74;

    /// <summary>With the service, a job's id has at most 256 characters.</summary>
    private const int ServiceCharsMax = 48;
    private const int HashChars = 24;
    private const int TagCharsMax = 128;

    /// <summary>Returns the beginning of the ids that belong to a grain, such as <c>order:42:</c>.</summary>
    public static string PrefixOf(GrainId grain) =>
        $"{PartOf($"{grain.Type}", TypeCharsMax)}:{PartOf($"{grain.Key}")}:";

    /// <summary>Returns the beginning of the ids of all deadlines of a service.</summary>
    public static string DeadlinePrefixOf(string service) => $"grain:{PartOf(service, ServiceCharsMax)}:";

    /// <summary>Keeps a short and plain text. Any other gets a hash, so that different texts stay different.</summary>
    public static string PartOf(string text, int charsMax = PartCharsMax)
    {
        if (text.Length <= charsMax && text.All(IsPlain))
        {
            return text;
        }

        var shown = text.Take(charsMax - HashChars - 1).Select(static one => IsPlain(one) ? one : '_');
        return $"{string.Concat(shown)}~{HashOf(text)[..HashChars]}";
    }

    /// <summary>Keeps a text that is a valid tag as it is. Any other becomes a text with a hash, as in an id.</summary>
    public static string TagOf(string text) =>
        text.EnumerateRunes().Count() <= TagCharsMax && TagValues.IsPlain(text) ? text : PartOf(text, TagCharsMax);

    public static string HashOf(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    /// <summary>Slashes are not plain, because some proxies decode them in a path.</summary>
    private static bool IsPlain(char character) =>
        char.IsAsciiLetterOrDigit(character) || character is '-' or '_' or '.' or '@' or ' ';
}
