using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Hosting;

namespace TimeMachine.Grains.Cluster;

/// <summary>Records the metrics of another sender's attempts.</summary>
internal sealed class MeasuredSender(IAttemptSender sender, NodeMetrics metrics, TimeProvider time) : IAttemptSender
{
    public void Send(in SendRequest attempt, IAttemptLink link) =>
        sender.Send(attempt, new MeasuredLink(link, attempt.Route.Key, attempt.Due, metrics, time));

    /// <summary>Measures lateness when the write is allowed, so it includes the time to connect.</summary>
    private sealed class MeasuredLink(
        IAttemptLink link, RouteKey route, UnixMs due, NodeMetrics metrics, TimeProvider time) : IAttemptLink
    {
        public async Task<bool> MayWriteAsync()
        {
            var mayWrite = await link.MayWriteAsync().ConfigureAwait(false);
            if (mayWrite)
            {
                metrics.OnBegun(time.GetUtcNow().ToUnixTimeMilliseconds() - due.Value);
            }

            return mayWrite;
        }

        public void OnEnded(AttemptResult result)
        {
            metrics.OnEnded(route, result);
            link.OnEnded(result);
        }

        public void OnClosed() => link.OnClosed();
    }
}
