using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Triggering;

/// <summary>The request of one attempt. It may be written once, to one socket.</summary>
/// <remarks><paramref name="Claim"/> is the fencing number. <paramref name="Version"/> and its random
/// <paramref name="Salt"/> are parts of the idempotency key. <paramref name="Attempt"/> counts from 1.
/// <paramref name="Mode"/> is the effective mode, and <paramref name="Route"/> has the revision of the claim.</remarks>
public readonly record struct SendRequest(
    GroupId Group,
    CommandNumber Claim,
    JobKey Key,
    CommandNumber Version,
    int Attempt,
    DeliveryMode Mode,
    Route Route,
    UnixMs TriggerTime,
    UnixMs Due,
    JobContent Content,
    ulong Salt)
{
    /// <summary>When the route has opened, if the job was due before that; otherwise 0.</summary>
    public UnixMs OpenedAt { get; init; }

    /// <summary>The time from which the attempt's lateness counts.</summary>
    public UnixMs LateFrom => OpenedAt > Due ? OpenedAt : Due;
}
