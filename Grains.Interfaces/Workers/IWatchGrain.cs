namespace TimeMachine.Grains.Interfaces;

/// <summary>Lets a worker wait for many pull routes of a database with one call; see
/// <see cref="JobsExtensions.Watch"/>.</summary>
[Alias("timemachine.watch")]
public interface IWatchGrain : IGrainWithStringKey
{
    /// <summary>Returns as soon as one of the routes has due jobs, or after the wait. It takes no job, so pull the
    /// routes that it returns.</summary>
    [ResponseTimeout("00:00:30")]
    [Alias("watch")]
    public Task<WatchReply> WatchAsync(WatchSpec watch, CancellationToken cancellationToken = default);
}
