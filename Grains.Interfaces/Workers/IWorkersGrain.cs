using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>Serves the workers of a database's pull routes; see <see cref="JobsExtensions.Workers"/>. Each call is safe
/// to repeat.</summary>
[Alias("timemachine.workers")]
public interface IWorkersGrain : IGrainWithStringKey
{
    /// <summary>Returns due jobs as soon as there is one, or none after the wait. Each job has a lease, which the
    /// worker must extend or settle in time. Ask only for as many jobs as can begin at once.</summary>
    [ResponseTimeout("00:00:30")]
    [Alias("pull")]
    public Task<PullReply> PullAsync(string route, PullSpec pull, CancellationToken cancellationToken = default);

    /// <summary>Renews leases, and reports whether their jobs were cancelled. Returns within about 2 s.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("extend")]
    public Task<LeasesReply> ExtendAsync(string route, ExtendSpec extend);

    /// <summary>Reports how jobs have ended. A job that is done after its lease has lapsed still becomes delivered,
    /// unless another attempt has begun.</summary>
    [ResponseTimeout("00:02:00")]
    [Alias("settle")]
    public Task<LeasesReply> SettleAsync(string route, ImmutableArray<Settlement> jobs);
}
