using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Calls;

/// <summary>Reads a job.</summary>
public sealed record GetJob : KeyedRead, IReturns<JobView>
{
    internal override JobAnswer Read(JobStateMachine vnode) => vnode.GetWithSalt(Key) is not { } job
        ? new JobAnswer(ErrorCode.JobNotFound)
        : new JobAnswer(ErrorCode.None, job.Version, job.State)
        {
            Body = job,
            Offset = job.Version.Index,
            AttemptCount = job.AttemptCount,
        };
}
