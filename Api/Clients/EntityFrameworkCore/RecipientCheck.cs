namespace TimeMachine.EntityFrameworkCore;

/// <summary>Returns why a job must not replace the stored one with its id, such as that of another grain; null if it
/// may.</summary>
internal sealed class RecipientCheck(JobsClient jobs, JobSpec job, CancellationToken token)
    : IJobTypeVisitor<Task<string?>>
{
    async Task<string?> IJobTypeVisitor<Task<string?>>.Visit<T>(JobType<T> type)
    {
        var stored = type.Format.MayBeOfOthers(job.Id)
            ? await jobs.GetAsync(job.Id!, token).ConfigureAwait(false)
            : null;
        if (stored is null or { State: JobState.Succeeded or JobState.Cancelled or JobState.Expired })
        {
            return null;
        }

        try
        {
            type.Format.RequireSameRecipient(stored.Id, stored.Meta!, job.Meta);
            return null;
        }
        catch (InvalidOperationException refusal)
        {
            return refusal.Message;
        }
    }
}
