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

        return JobSpecTags.AreValid(tags)
            ? string.Join(',', tags.Select(static tag => $"{tag.Key}={tag.Value}"))
            : throw new ArgumentException(JobSpecTags.Rules);
    }

    public static Dictionary<string, string>? Parse(string? text) => text?.Split(',')
        .Select(static tag => tag.Split('=', 2)).ToDictionary(static tag => tag[0], static tag => tag[1]);
}
