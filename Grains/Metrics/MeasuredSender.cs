using Microsoft.Extensions.Logging;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Hosting;

namespace TimeMachine.Grains.Metrics;

/// <summary>Records another sender's attempts, for the metrics and for the activity of databases. It logs the
/// jobs that have ended with their worker, because no worker can.</summary>
internal sealed partial class MeasuredSender(
    IAttemptSender sender, NodeMetrics metrics, RecentAttempts recent, TimeProvider time, ILogger log) : IAttemptSender
{
    public void Send(in SendRequest attempt, IAttemptLink link) =>
        sender.Send(attempt, new MeasuredLink(link, attempt.Route.Key, attempt.Key, attempt.LateFrom, this));

    public void Record(in WorkerAttempt attempt)
    {
        if (attempt.Result is { } result)
        {
            OnEnded(attempt.Route, attempt.Key, result, attempt.LatenessMs);
            if (result.Error == AttemptError.LeaseExpired && attempt.State is JobState.Dead or JobState.Unknown)
            {
                var state = attempt.State == JobState.Dead ? "dead" : "unknown";
                LogLostWorker(log, attempt.Key, state, result.Message ?? "Its worker was lost while it ran.");
            }
        }
        else
        {
            metrics.OnBegun(attempt.LatenessMs);
        }
    }

    public void RecordExpiry(JobKey job) => recent.AddExpiry(job);

    [LoggerMessage(LogLevel.Warning, "The job {Job} is {State}. {Reason}")]
    private static partial void LogLostWorker(ILogger log, JobKey job, string state, string reason);

    private long OnBegun(UnixMs due)
    {
        var latenessMs = time.GetUtcNow().ToUnixTimeMilliseconds() - due.Value;
        metrics.OnBegun(latenessMs);
        return latenessMs;
    }

    private void OnEnded(RouteKey route, JobKey job, in AttemptResult result, long? latenessMs)
    {
        metrics.OnEnded(route, result);
        recent.Add(route, job, result, latenessMs);
    }

    /// <summary>Measures lateness when the write is allowed, so it includes the time to connect.</summary>
    private sealed class MeasuredLink(
        IAttemptLink link, RouteKey route, JobKey job, UnixMs due, MeasuredSender owner) : IAttemptLink
    {
        private long? _latenessMs;

        public async Task<bool> MayWriteAsync()
        {
            var mayWrite = await link.MayWriteAsync().ConfigureAwait(false);
            if (mayWrite)
            {
                _latenessMs = owner.OnBegun(due);
            }

            return mayWrite;
        }

        public Task<TimeSpan> ExtendTimeoutAsync() => link.ExtendTimeoutAsync();

        public void OnEnded(AttemptResult result)
        {
            owner.OnEnded(route, job, result, _latenessMs);
            link.OnEnded(result);
        }

        public void OnClosed() => link.OnClosed();
    }
}
