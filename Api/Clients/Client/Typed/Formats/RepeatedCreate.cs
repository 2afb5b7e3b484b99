namespace TimeMachine.Client;

/// <summary>The cluster compares a repeated create byte for byte, but the first one may have stored the same job in
/// another form, such as with the numbers of its enums. A finished job has no meta to compare with, so the create is
/// repeated in each form.</summary>
internal static class RepeatedCreate
{
    /// <summary>Creates a job, and accepts an existing one in any form.</summary>
    /// <param name="type">The job's type; null if this application does not know it.</param>
    /// <param name="job">The job.</param>
    /// <param name="create">Sends one create.</param>
    /// <exception cref="TimeMachineException">As for one create.</exception>
    public static async Task<JobChange> SendAsync(JobType? type, JobSpec job, Func<JobSpec, Task<JobChange>> create)
    {
        using var otherForms = (type is null ? [] : OtherFormsOf(type, job)).GetEnumerator();
        while (true)
        {
            try
            {
                return await create(job).ConfigureAwait(false);
            }
            catch (TimeMachineException refusal) when (HasOtherContent(refusal.Error) && otherForms.MoveNext())
            {
                job = otherForms.Current;
            }
        }
    }

    /// <summary>Returns whether a refused job may be stored in another form.</summary>
    public static bool MayMatch(JobType type, JobSpec job, RequestError? error) =>
        HasOtherContent(error) && OtherFormsOf(type, job).Any();

    private static IEnumerable<JobSpec> OtherFormsOf(JobType type, JobSpec job)
    {
        var others = type.OtherFormsOf(job.Meta).Select(meta => job with { Meta = meta });
        return type.NewerTag is null ? others : others.Concat(others.Prepend(job).Select(WithoutNewerTag));

        JobSpec WithoutNewerTag(JobSpec form)
        {
            var tags = TagsConverter.Copy(form.Tags);
            tags.Remove(type.NewerTag);
            return form with { Tags = tags.Count == 0 ? null : tags };
        }
    }

    private static bool HasOtherContent(RequestError? error) =>
        error is { Code: RequestError.JobExists, Details.SameContent: false };
}
