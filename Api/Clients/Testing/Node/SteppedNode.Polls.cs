using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Testing.Node;

/// <content>Serves workers. No time passes during a call, so a pull returns at once with the jobs that are due.
/// </content>
internal sealed partial class SteppedNode : IPolls, IWatches
{
    public WorkerRoster Workers { get; }

    /// <summary>A route with a limit may get its permit only after a pull has ended. Its job is then leased, and waits
    /// for the next pull.</summary>
    public bool HasDueJob(RouteKey key) => Read(loop => loop.Core.Trigger.OldestDueOf(key) <= _clock.Sample().Wall
        || (loop.Core.Trigger.LeasesByRoute.ContainsKey(key) && loop.Core.Routes.TryGet(key, out var route)
            && route.IsLimited));

    public bool IsPullRoute(RouteKey key) =>
        Read(loop => loop.Core.Routes.TryGet(key, out var route) && route.IsPull);

    Task<PollResult> IPolls.PullAsync(PollRequest poll, CancellationToken cancellation) =>
        Task.FromResult(new PollResult(Call(1, (token, _) =>
        {
            // A job that is claimed ahead of its time would wait for this pull, and be released when none follows.
            var hasDueJob = HasDueJob(poll.Route);
            _loop.Core.Pull(token, poll, _loop.Now, _loop.Output);
            if (hasDueJob)
            {
                Settle();
            }

            _loop.Core.EndPoll(token, _loop.Output);
        })[0]));

    Task<JobAnswer> IWatches.WatchAsync(WatchRequest watch, CancellationToken cancellation) =>
        Task.FromResult(Call(1, (token, _) =>
        {
            _loop.Core.Watch(token, watch, _loop.Now, _loop.Output);
            Settle();
            _loop.Core.EndPoll(token, _loop.Output);
        })[0]);

    void Core.Loop.ILoopOutlets.Record(List<WorkerAttempt> attempts)
    {
        foreach (var attempt in attempts)
        {
            if (attempt.Result is { } result)
            {
                _recent.Add(attempt.Route, attempt.Key, result, attempt.LatenessMs);
            }
        }
    }

    void Core.Loop.ILoopOutlets.RecordExpiries(List<JobKey> jobs) => jobs.ForEach(_recent.AddExpiry);
}
