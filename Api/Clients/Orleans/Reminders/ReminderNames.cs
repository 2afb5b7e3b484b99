using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace TimeMachine.Orleans;

/// <summary>Turns the names of services, grains and reminders into those of the cluster, which are limited. Stored
/// reminders depend on these rules.</summary>
internal static partial class ReminderNames
{
    /// <summary>The console and <c>tm</c> recognize reminders by this beginning of their collection.</summary>
    public const string CollectionPrefix = "orleans-reminders:";

    /// <summary>Three parts and two colons make an id of at most 200 characters.</summary>
    private const int TypeCharsMax = 50;
    private const int PartCharsMax = 74;
    private const int HashChars = 24;
    private const int OlderHashChars = 32;
    private const int TagCharsMax = 128;

    public static string CollectionOf(string service) => CollectionPrefix + PartOf(service, PartCharsMax);

    /// <summary>Returns the beginning of the ids of a grain's reminders, such as <c>order:42:</c>.</summary>
    public static string PrefixOf(GrainId grain) =>
        $"{PartOf($"{grain.Type}", TypeCharsMax)}:{PartOf($"{grain.Key}", PartCharsMax)}:";

    public static string IdOf(GrainId grain, string name) => PrefixOf(grain) + PartOf(name, PartCharsMax);

    /// <summary>Returns the collection in which release 0.2.0 stored a grain's reminders.</summary>
    public static string OlderCollectionOf(GrainId grain) => $"reminders-{HashOf($"{grain}")[..OlderHashChars]}";

    public static bool IsOlder(string? collection) => collection is not null && OlderCollection().IsMatch(collection);

    public static string OlderIdOf(string name) => HashOf(name)[..OlderHashChars];

    public static Dictionary<string, string> TagsOf(ReminderMeta meta) => new()
    {
        ["grain"] = TagOf($"{meta.GrainId}"),
        ["reminder"] = TagOf(meta.Name),
    };

    [GeneratedRegex("^reminders-[0-9a-f]{32}$")]
    private static partial Regex OlderCollection();

    /// <summary>Keeps a short and plain text. Any other gets a hash, so that different texts stay different.</summary>
    private static string PartOf(string text, int charsMax)
    {
        if (text.Length <= charsMax && text.All(IsPlain))
        {
            return text;
        }

        var shown = text.Take(charsMax - HashChars - 1).Select(static one => IsPlain(one) ? one : '_');
        return $"{string.Concat(shown)}~{HashOf(text)[..HashChars]}";
    }

    /// <summary>Slashes are not plain, because some proxies decode them in a path.</summary>
    private static bool IsPlain(char character) =>
        char.IsAsciiLetterOrDigit(character) || character is '-' or '_' or '.' or '@' or ' ';

    /// <summary>Keeps a text that is a valid tag as it is. Any other becomes a text with a hash, as in an id.</summary>
    private static string TagOf(string text) =>
        text.EnumerateRunes().Count() <= TagCharsMax && TagValues.IsPlain(text) ? text : PartOf(text, TagCharsMax);

    private static string HashOf(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
}
