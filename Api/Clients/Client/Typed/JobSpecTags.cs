namespace TimeMachine.Client;

/// <summary>Adds tags to a job.</summary>
public static class JobSpecTags
{
    /// <summary>Returns a copy of a job with one more tag, or with a new value of that tag.</summary>
    public static JobSpec WithTag(this JobSpec job, string name, string value)
    {
        ArgumentNullException.ThrowIfNull(job);
        return job.WithTags(new Dictionary<string, string> { [name] = value });
    }

    /// <summary>An outbox checks and stores the tags before a client sends them, so they are already encoded here.
    /// </summary>
    internal static JobSpec WithTags(this JobSpec job, IReadOnlyDictionary<string, string>? added)
    {
        if (added is null)
        {
            return job;
        }

        var tags = job.Tags?.ToDictionary() ?? [];
        foreach (var (name, value) in added)
        {
            tags[name] = TagsConverter.Encode(value)!;
        }

        return job with { Tags = tags };
    }
}
