namespace TimeMachine.Core.Triggering;

/// <summary>The parts of a database's share of claims, in the order in which they get free claims. A claim stays in the
/// pool from which it was taken.</summary>
internal enum ClaimPool : byte
{
    /// <summary>Claims with which an untried or idle route shows that its recipient responds.</summary>
    Trial,

    /// <summary>Claims beyond a route's <see cref="RouteStanding.Allowance"/>. Silent routes get no others.</summary>
    Unearned,

    /// <summary>Earned claims of routes whose recipients respond slowly.</summary>
    Slow,

    /// <summary>Earned claims of routes whose recipients respond quickly.</summary>
    Quick,

    /// <summary>Claims for workers. They need no connection, so they have a budget of leases instead.</summary>
    Lease,
}
