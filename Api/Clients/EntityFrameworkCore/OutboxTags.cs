namespace TimeMachine.EntityFrameworkCore;

/// <summary>Converts tags to the text in <see cref="OutboxEntry.Tags"/>, and back.</summary>
internal static class OutboxTags
{
    /// <exception cref="ArgumentException">The cluster would refuse the tags.</exception>
    public static string? Format(IReadOnlyDictionary<string, string>? tags)
    {
        if (tags is not { Count: > 0 })
        {
            return null;
        }

        return JobSpecTags.AreValid(TagsConverter.Encode(tags))
            ? TagsConverter.TextOf(tags)
            : throw new ArgumentException(JobSpecTags.Rules);
    }

    /// <summary>Returns the text of an entry's tags with one more, unless it has that name or all eight.</summary>
    public static string? AddIfRoom(OutboxEntry entry, string name, string value)
    {
        var tags = Split(OutboxLanes.Split(entry).Tags) ?? [];
        return tags.TryAdd(name, value) && JobSpecTags.AreValid(tags)
            ? $"{name}={value}{(entry.Tags is null ? "" : ",")}{entry.Tags}"
            : entry.Tags;
    }

    public static Dictionary<string, string>? Parse(string? text) =>
        Split(text) is { } stored ? TagValues.Decode(stored) : null;

    private static Dictionary<string, string>? Split(string? text) => text?.Split(',')
        .Select(static tag => tag.Split('=', 2)).ToDictionary(static tag => tag[0], static tag => tag[1]);
}
