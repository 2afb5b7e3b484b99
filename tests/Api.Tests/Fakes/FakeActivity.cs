using System.Collections.Concurrent;
using System.Globalization;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Api.Tests.Fakes;

/// <summary>A database without attempts. Its events are the pages that a test adds, and a cursor is a page's number.
/// </summary>
internal sealed class FakeActivity(FakeCluster cluster) : IActivityGrain
{
    public ConcurrentQueue<EventPage> Pages { get; } = new();

    public Task<ActivityReply> GetAsync()
    {
        cluster.ThrowFault();
        return Task.FromResult(new ActivityReply { NowMs = cluster.NowMs, IsComplete = true });
    }

    public Task<EventPage> ReadAsync(JobSelector selector, string? cursor = null)
    {
        cluster.ThrowFault();
        return Task.FromResult(
            !int.TryParse(cursor, CultureInfo.InvariantCulture, out var number) ? new() { Cursor = $"{Pages.Count}" }
            : Pages.ElementAtOrDefault(number) is { } page ? page with { Cursor = $"{number + 1}" }
            : new EventPage { Cursor = cursor });
    }
}
