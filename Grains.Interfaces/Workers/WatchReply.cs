using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>The result of a watch.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.watch-reply")]
public sealed record WatchReply : Reply
{
    /// <summary>The routes to pull now. Another worker may get their jobs first. A route that sends webhooks is listed
    /// too, so that its pull reports the mistake.</summary>
    [Id(0)]
    public ImmutableArray<string> Ready { get; init; } = [];

    /// <summary>The routes that did not exist when the watch began. If none exists, the watch does not wait.</summary>
    [Id(1)]
    public ImmutableArray<string> Missing { get; init; } = [];
}
