namespace TimeMachine.Core.Routing;

/// <summary>Limits of an <see cref="Intake"/>.</summary>
public sealed record IntakeOptions
{
    public RequestWindowOptions Window { get; init; } = new();

    /// <summary>The maximum number of waiting requests; more are refused.</summary>
    public int WaitingMax { get; init; } = 200_000;

    /// <summary>The limit of <see cref="Intake.Bytes"/>, at which batches and large requests are refused. A batch of
    /// any size may begin while no request waits.</summary>
    public long WaitingBytesMax { get; init; } = 256L * 1024 * 1024;

    /// <summary>The longest wait of a single request, in ms. A request is refused at once if its expected wait is
    /// longer, and expires if its actual wait is.</summary>
    public int SingleWaitMsMax { get; init; } = 3_000;

    /// <summary>Under lasting overload, a single request that would wait for longer is refused, in ms.</summary>
    public int StandingWaitMsMax { get; init; } = 100;

    /// <summary>Longer waits are accepted for this time, in ms. After it, the overload counts as lasting.</summary>
    public int BurstMsMax { get; init; } = 3_000;

    /// <summary>An overload is over if no new request has found a long queue for this time, in ms.</summary>
    public int OverloadEndMs { get; init; } = 2_000;

    /// <summary>A batch is refused if the queued batches of its database will take longer than this, in ms.</summary>
    public int BatchWaitMsMax { get; init; } = 20_000;

    /// <summary>How long a request without a response occupies the window, in ms. Its vnode may have no leader, and
    /// other requests need the capacity.</summary>
    public int PlaceMsMax { get; init; } = 700;

    /// <summary>The interval between checks for expired requests, in ms.</summary>
    public int ExpiryEveryMs { get; init; } = 250;
}
