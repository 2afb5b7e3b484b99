using System.Diagnostics.CodeAnalysis;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>A client's change of one job. The job remembers the answer, so that a repeat has no second effect.
/// </summary>
public abstract record ClientCommand : KeyedCommand
{
    /// <summary>The version that the job must have; -1 if it must not exist; null for any. A create ignores it.
    /// </summary>
    public CommandNumber? IfMatch { get; init; }

    /// <summary>The job's present row, if a bulk operation has already read it. It is not encoded.</summary>
    internal JobRow? KnownRow { get; init; }

    /// <summary>Finds the job to change.</summary>
    /// <returns>False if the answer is decided: the job is missing or has another version, or this is a repeat.
    /// </returns>
    private protected bool TryFind(ApplyContext vnode, [NotNullWhen(true)] out JobRow? row, out JobAnswer answer)
    {
        row = KnownRow ?? vnode.Jobs.Find(Key);
        answer = new JobAnswer(ErrorCode.JobNotFound);
        if (row is null || IsRepeat(vnode, row, out answer))
        {
            return false;
        }

        var mismatch = CheckVersion(vnode, row);
        answer = mismatch ?? default;
        return mismatch is null;
    }

    /// <summary>Returns whether this request, or another one with its idempotency key, was answered before.</summary>
    private protected bool IsRepeat(ApplyContext vnode, JobRow row, out JobAnswer answer)
    {
        answer = default;
        if (RequestId == RequestId.None || row.Requests.AnswerTo(RequestId) is not { } known)
        {
            return false;
        }

        answer = known.IsOk ? known : vnode.Refused(known.Code, Key, row);
        return true;
    }

    // Each of the checks returns its refusal, or null if the change may go on.
    private protected JobAnswer? CheckVersion(ApplyContext vnode, JobRow? row)
    {
        var isExpected = IfMatch switch
        {
            null => true,
            { Value: < 0 } => row is null,
            { } wanted => row is not null && row.NewestVersion == wanted,
        };
        return isExpected ? null : vnode.Refused(ErrorCode.VersionMismatch, Key, row);
    }

    /// <summary>A version cannot be replaced during an attempt. After an attempt, the recipient may get both versions,
    /// so the client must name the one that it replaces. A successor has had no attempt.</summary>
    private protected JobAnswer? CheckReplace(ApplyContext vnode, JobRow row)
    {
        if (IsBusy(vnode, row) || (row is { State: JobState.Retrying, Successor: null } && IfMatch is null))
        {
            return vnode.Refused(ErrorCode.TooLate, Key, row);
        }

        return CheckMemory(vnode, row);
    }

    /// <summary>By the rules before 0.4.0, a job with a successor is about to be claimed.</summary>
    private protected bool IsBusy(ApplyContext vnode, JobRow row) =>
        vnode.Jobs.IsClaimed(Key) || (row.Successor is not null && vnode.Rules.AreBefore04);

    /// <summary>Checks that the job can remember one more request.</summary>
    private protected JobAnswer? CheckMemory(ApplyContext vnode, JobRow row, int reserve = 0) =>
        !RequestId.IsDrawn && row.Requests.IsFull(vnode.Clock.Now, vnode.Options, reserve)
            ? vnode.Refused(ErrorCode.TooManyRequests, Key, row)
            : null;

    private protected RequestMemory Remember(ApplyContext vnode, JobRow? row, in JobAnswer answer) =>
        (row?.Requests ?? RequestMemory.Empty).With(RequestId, vnode.Clock.Now, answer, vnode.Options);

    private protected static JobAnswer NewVersion(ApplyContext vnode, JobRow? old, UnixMs triggerTime) =>
        new(ErrorCode.None, vnode.Number, JobState.Scheduled)
        {
            IsNew = old is null,
            Offset = vnode.Number.Index,
            TriggerTime = triggerTime,
            EarlierAttempts = old?.AttemptCount ?? 0,
        };

    private protected static JobAnswer SameVersion(ApplyContext vnode, JobRow row, JobState state) =>
        vnode.Changed(row, state) with { AttemptCount = row.AttemptCount, TriggerTime = row.TriggerTime };
}
