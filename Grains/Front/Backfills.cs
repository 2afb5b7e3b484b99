using System.Globalization;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Grains.Front;

/// <summary>Sends the commands of a valid backfill to the vnode of its schedule.</summary>
internal sealed class Backfills(
    IVNodes vnodes, TimeProvider time, Func<RequestId> newRequestId, Func<JobAnswer, ErrorReply?> errorOf)
{
    /// <summary>After this time a backfill sends no further run, because its caller's timeout follows soon.</summary>
    private static readonly TimeSpan BackfillTimeMax = TimeSpan.FromSeconds(100);

    /// <summary>Sends the times in runs, and waits for each. Out of order, they would leave more gaps than the filled
    /// ranges can hold.</summary>
    public async Task<BackfillReply> FillAsync(List<BackfillSchedule> commands, FilledRanges filled)
    {
        var left = commands.FindAll(command => !filled.Contains(command.Occurrence));
        if (left.Count > 0 && !vnodes.MayBegin(left[0].Key.Database, left.Count, 0, out var retryAfterMs))
        {
            return new BackfillReply { Error = Replies.Overloaded(retryAfterMs) };
        }

        var (createdCount, begun, error) = (0, time.GetTimestamp(), (ErrorReply?)null);
        while (left.Count > 0 && error is null)
        {
            var answer = time.GetElapsedTime(begun) < BackfillTimeMax
                ? await SendRunAsync(left)
                : new JobAnswer(ErrorCode.Unavailable);

            // A single time is sent as a plain command, whose answer says only whether it has created the job.
            createdCount += Math.Max(answer.FilledCount, answer.IsNew ? 1 : 0);
            var handledCount = Math.Max(1, left.Count(command => command.Occurrence.Time <= answer.FilledThrough));
            left.RemoveRange(0, answer.IsOk ? handledCount : 0);
            error = errorOf(answer);
        }

        return new BackfillReply
        {
            Error = error is null ? null : PartlyFilled(error, createdCount),
            CreatedCount = createdCount,
            FilledCount = commands.Count - createdCount - left.Count,
        };
    }

    private async Task<JobAnswer> SendRunAsync(List<BackfillSchedule> left)
    {
        var run = BackfillSchedule.Join([.. left]);
        var request = new ChangeSchedule { Key = run.Key, RequestId = newRequestId(), Command = run };

        // Unlike a single request, a batch is repeated while its outcome is unknown.
        return (await vnodes.AskAllAsync([request]))[0];
    }

    /// <summary>Returns the error of a backfill. The usual messages say that nothing was changed, so they are
    /// replaced if some jobs were created.</summary>
    private static ErrorReply PartlyFilled(ErrorReply error, int createdCount)
    {
        var count = createdCount.ToString(CultureInfo.InvariantCulture);
        return createdCount == 0 ? error : error with
        {
            Message = $"The backfill created {count} jobs before this error. Repeat it for the others.",
            Details = error.Details.Add("created", count),
        };
    }
}
