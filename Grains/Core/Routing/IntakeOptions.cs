namespace TimeMachine.Core.Routing;

/// <summary>Limits of an <see cref="Intake"/>.</summary>
public sealed record IntakeOptions
{
    /// <summary>The windows of the nodes.</summary>
    public RequestWindowOptions Window { get; init; } = new();

    /// <summary>The most requests that wait; more are refused.</summary>
    public int WaitingMax { get; init; } = 200_000;

    /// <summary>The most bytes of their metas; more are refused.</summary>
    public long WaitingBytesMax { get; init; } = 256L * 1024 * 1024;

    /// <summary>A single request that would wait for longer is refused at once, and one that has is given up, in ms.
    /// </summary>
    public int SingleWaitMsMax { get; init; } = 3_000;

    /// <summary>Under lasting overload, a single request that would wait for longer is refused, in ms.</summary>
    public int StandingWaitMsMax { get; init; } = 100;

    /// <summary>Longer waits are accepted for this time, in ms. After it, the overload counts as lasting.</summary>
    public int BurstMsMax { get; init; } = 3_000;

    /// <summary>An overload is over if no new request has found a long queue for this time, in ms.</summary>
    public int OverloadEndMs { get; init; } = 2_000;

    /// <summary>A batch is refused if those of its database before it will take longer, in ms.</summary>
    public int BatchWaitMsMax { get; init; } = 20_000;

    /// <summary>A request without an answer after this time no longer counts as under way, in ms: its vnode may have no
    /// leader, and others need the place.</summary>
    public int PlaceMsMax { get; init; } = 700;

    /// <summary>How often to look at what waits, in ms.</summary>
    public int SweepMs { get; init; } = 250;
}
