using System.Text.RegularExpressions;

namespace TimeMachine.Client;

/// <summary>Adds tags to a job.</summary>
public static partial class JobSpecTags
{
    internal const string Rules = "A job has at most 8 tags. A name has 1 to 64 ASCII letters, digits or _ - . : /. "
        + "A value has 1 to 128 characters, after commas and control characters are percent-encoded.";

    private const int CountMax = 8;

    [GeneratedRegex(@"\A[A-Za-z0-9_.:/-]{1,64}\z")]
    private static partial Regex ValidName { get; }

    /// <summary>A surrogate pair counts as one character.</summary>
    [GeneratedRegex(@"\A(?:[^,\p{Cc}\p{Cs}]|[\uD800-\uDBFF][\uDC00-\uDFFF]){1,128}\z")]
    private static partial Regex ValidValue { get; }

    /// <summary>Returns a copy of a job with one more tag, or with a new value of that tag.</summary>
    public static JobSpec WithTag(this JobSpec job, string name, string value)
    {
        ArgumentNullException.ThrowIfNull(job);
        return job.WithTags(new Dictionary<string, string> { [name] = value });
    }

    internal static JobSpec WithTags(this JobSpec job, IReadOnlyDictionary<string, string>? added)
    {
        if (added is null)
        {
            return job;
        }

        var tags = TagsConverter.Copy(job.Tags);
        foreach (var (name, value) in TagsConverter.Copy(added))
        {
            tags[name] = value;
        }

        return job with { Tags = tags };
    }

    /// <summary>Returns whether the cluster accepts these encoded tags.</summary>
    internal static bool AreValid(IReadOnlyDictionary<string, string>? tags) => tags is null
        || (tags.Count <= CountMax
            && tags.All(static tag => ValidName.IsMatch(tag.Key) && ValidValue.IsMatch(tag.Value ?? "")));
}
