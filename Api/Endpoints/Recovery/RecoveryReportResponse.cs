using System.Globalization;

namespace TimeMachine.Api.Endpoints.Recovery;

/// <summary>The report of a recovery.</summary>
internal readonly struct RecoveryReportResponse(RecoveryReply reply)
{
    /// <summary><c>not_needed</c> if all vnodes and the system group can elect a leader, <c>unconfirmed</c> if this is
    /// only a report, or <c>recovered</c>.</summary>
    /// <example>unconfirmed</example>
    public string Status => reply.IsRecovered ? "recovered" : reply.Groups.IsEmpty ? "not_needed" : "unconfirmed";

    /// <summary>Send this to carry out the report. Present only with the status <c>unconfirmed</c>.</summary>
    /// <example>5f0c1c1e8f6a4b7f</example>
    public string? Confirmation => reply.Confirmation;

    /// <summary>The nodes that do not run, also removed ones. Their replicas count as lost.</summary>
    /// <example>["node2","node3"]</example>
    public IEnumerable<string> AbsentNodes => reply.AbsentNodes;

    /// <summary>The vnodes without a majority, ordered by number, after the system group if it has none.</summary>
    public IEnumerable<LostGroupResponse> Groups => reply.Groups.Select(static group => new LostGroupResponse(
        group.VNode, group.Node, group.HasSurvivor, group.KeptUntilMs, group.KeptCount));

    /// <summary>What may be lost or repeated, in sentences.</summary>
    /// <example>["Jobs that were sent after that time may be sent again."]</example>
    public IEnumerable<string> Risks =>
    [
        .. RisksOfVNodes([.. reply.Groups.Where(static group => group.VNode is not null)]),
        .. reply.Groups.Where(static group => group.VNode is null).Select(RiskOfSystem),
        .. NoteUnapplied([.. reply.Groups.Where(static group => group.UnappliedCount > 0)]),
    ];

    private static bool IsEmpty(LostGroup group) => group is { KeptUntilMs: 0, UnappliedCount: 0 };

    private static IEnumerable<string> NoteUnapplied(List<LostGroup> groups)
    {
        if (groups.Count > 0)
        {
            yield return $"{groups.Count} surviving replicas have {groups.Sum(static group => group.UnappliedCount)} "
                + "log entries that are not applied yet, as after a restart. The recovery keeps them too. So these "
                + "replicas are complete at least until complete_at, and may hold many more jobs than kept_count.";
        }
    }

    private static IEnumerable<string> RisksOfVNodes(List<LostGroup> vnodes)
    {
        if (vnodes.Count(IsEmpty) is > 0 and var emptyCount)
        {
            yield return $"{emptyCount} vnodes have no surviving replica with data. All their jobs and schedules may "
                + "be lost. If a node still has damaged files of them, tm node repair keeps more than a recovery.";
        }

        if (vnodes.FindAll(static vnode => !IsEmpty(vnode)) is { Count: > 0 } kept)
        {
            yield return $"{kept.Count} vnodes may lose the changes of jobs and schedules that were acknowledged after "
                + $"{TextOf(kept.Min(static vnode => vnode.KeptUntilMs))}. A cancelled or replaced job may return and "
                + "be sent, and a request that was refused or got no response may take effect.";
            yield return "Jobs that were being sent at that time, or were sent later, may be sent again. Those in the "
                + "mode at_most_once that were due before the recovery become unknown instead.";
        }
    }

    private static string RiskOfSystem(LostGroup system) => IsEmpty(system)
        ? "The system group has no surviving replica with data. All routes, limits of databases and stored API keys "
            + "may be lost. Jobs of a lost route become dead when they are due, and can be redriven."
        : "The system group may lose the changes of routes, databases and API keys that were acknowledged after "
            + $"{TextOf(system.KeptUntilMs)}. A revoked key may be valid again, and a paused route may send.";

    private static string TextOf(long timeMs) => timeMs == 0
        ? "an unknown time"
        : DateTimeOffset.FromUnixTimeMilliseconds(timeMs).ToString("u", CultureInfo.InvariantCulture);
}

/// <summary>A vnode or the system group that has lost its majority.</summary>
/// <param name="Vnode" example="7">The number of the vnode. <c>null</c> for the system group.</param>
/// <param name="Node" example="node1">The node on which it restarts.</param>
/// <param name="Survivor">True if that node has a replica of it. If not, it restarts empty.</param>
/// <param name="CompleteAt" example="1893456000000">Changes that were acknowledged after this time may be lost, in ms
/// since 1970. 0 if all may be lost.</param>
/// <param name="KeptCount" example="1500">The unfinished jobs of the replica, or its routes in the system group.
/// </param>
internal sealed record LostGroupResponse(
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] int? Vnode,
    string Node,
    bool Survivor,
    long CompleteAt,
    long KeptCount);
