using TimeMachine.Core.Catalog;

namespace TimeMachine.Core.Permits;

/// <summary>Durations on which permit holders and the granter must agree, in ms. Each side uses its local monotonic
/// clock. Clocks run at most 1 % fast or slow, so a node waits 3 % longer for a period on another node to
/// end.</summary>
public static class PermitTiming
{
    /// <summary>How long a holder may use a permit after it sent the request.</summary>
    public const int PermitMs = 1_000;

    /// <summary>How long a holder trusts its route table after it sent the request that confirmed it.</summary>
    public const int ConfirmedMs = 2_000;

    /// <summary>How long after its claim an attempt may still be sent.</summary>
    public const int SendWithinMs = 1_000;

    /// <summary>The interval between a holder's regular requests.</summary>
    public const int RequestEveryMs = 300;

    /// <summary>The cooldown of a rate share that moves between holders: a full second on any clock.</summary>
    public const int RestMs = 1_040;

    /// <summary>The least time that a vnode's leases keep slots after its leader has changed or failed. The next leader
    /// reports them within that time.</summary>
    public const int LeaseHandoverMs = 5_000;

    /// <summary>The time after its commit at which a change of a route is in force on all nodes.</summary>
    public static long FenceMs => Waited(ConfirmedMs + SendWithinMs);

    /// <summary>The time after its commit at which a change of a key is in force on all nodes.</summary>
    public static long KeyFenceMs => Waited(ApiKeyLimits.TrustedMs);

    /// <summary>Returns how long a clock that is 1 % fast must wait for a period on one that is 1 % slow.</summary>
    public static long Waited(long milliseconds) => milliseconds + ((milliseconds * 3) / 100);
}
