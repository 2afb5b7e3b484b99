using System.Collections.Immutable;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Api.Tests.Fakes;

/// <summary>Finds nothing. The tests of searches use a real cluster.</summary>
internal sealed class FakeSearch : ISearchGrain
{
    public Task<JobPage> FindAsync(JobSelector selector, PageQuery query) => Task.FromResult(new JobPage());

    public Task<CountReply> CountAsync(JobSelector selector) => Task.FromResult(
        new CountReply { States = Enum.GetValues<JobStatus>().ToImmutableDictionary(state => state, _ => 0L) });

    public Task<HistogramReply> CountDueAsync(JobSelector selector, long stepMs) =>
        Task.FromResult(new HistogramReply());

    public Task<JobGroupPage> CountByCollectionAsync(PageQuery query) => Task.FromResult(new JobGroupPage());

    public Task<JobGroupPage> CountByRouteAsync(PageQuery query) => Task.FromResult(new JobGroupPage());
}
