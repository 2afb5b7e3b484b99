using System.Text.RegularExpressions;

namespace TimeMachine.Orleans;

/// <summary>The collections, ids and tags of reminders. Stored reminders depend on these rules.</summary>
internal static partial class ReminderNames
{
    /// <summary>The console and <c>tm</c> recognize reminders by this beginning of their collection.</summary>
    public const string CollectionPrefix = "orleans-reminders:";

    private const int OlderHashChars = 32;

    public static string CollectionOf(string service) => CollectionPrefix + GrainNames.PartOf(service);

    /// <inheritdoc cref="GrainNames.PrefixOf"/>
    public static string PrefixOf(GrainId grain) => GrainNames.PrefixOf(grain);

    public static string IdOf(GrainId grain, string name) => PrefixOf(grain) + GrainNames.PartOf(name);

    /// <summary>Returns the collection in which release 0.2.0 stored a grain's reminders.</summary>
    public static string OlderCollectionOf(GrainId grain) =>
        $"reminders-{GrainNames.HashOf($"{grain}")[..OlderHashChars]}";

    public static bool IsOlder(string? collection) => collection is not null && OlderCollection().IsMatch(collection);

    public static string OlderIdOf(string name) => GrainNames.HashOf(name)[..OlderHashChars];

    public static Dictionary<string, string> TagsOf(ReminderMeta meta) => new()
    {
        [GrainNames.GrainTag] = GrainNames.TagOf($"{meta.GrainId}"),
        ["reminder"] = GrainNames.TagOf(meta.Name),
    };

    [GeneratedRegex("^reminders-[0-9a-f]{32}$")]
    private static partial Regex OlderCollection();
}
