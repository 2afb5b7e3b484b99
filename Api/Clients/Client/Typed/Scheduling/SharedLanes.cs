namespace TimeMachine.Client;

/// <summary>Stores one type's jobs with lanes in a collection that other types use too. Their ids have the type's name
/// after the key, as in <c>{customer-7}invoices:3</c>, because a webhook has no tags. Searches need a tag instead.
/// </summary>
/// <param name="DataType">The type of the jobs.</param>
/// <param name="Name">The type's own collection, which serves as its name.</param>
/// <param name="Collection">The shared collection.</param>
internal sealed record SharedLanes(Type DataType, string Name, string Collection)
{
    public const char Separator = ':';
    private const string Tag = "job-type";

    public bool Has(string id) => JobLane.EndOfKey(id) is > 0 and var end
        && id.AsSpan(end).StartsWith(Name + Separator, StringComparison.Ordinal);

    public string IdOf(JobLane lane, string id)
    {
        var full = lane.IdOf(id);
        return Has(id) ? full : full.Insert(JobLane.EndOfKey(full), Name + Separator);
    }

    /// <summary>Gives a job with a lane its full id and its tag.</summary>
    /// <exception cref="ArgumentException">The job has a full id, but would leave its lane.</exception>
    public JobSpec Place(JobSpec job)
    {
        if (job.Lane is { } lane)
        {
            return job.WithTag(Tag, Name) with { Id = IdOf(lane, job.Id ?? Guid.CreateVersion7().ToString("N")) };
        }

        return job.Id is { } id && Has(id)
            ? throw new ArgumentException($"The id '{id}' belongs to a lane. Set NewJobOptions.Lane.")
            : job;
    }

    public JobSearch Select(JobSearch filter)
    {
        var tags = TagsConverter.Copy(filter.Tags);
        tags[Tag] = Name;
        return filter with { Collection = Collection, Tags = tags };
    }
}
