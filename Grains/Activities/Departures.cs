namespace TimeMachine.Grains.Activities;

/// <summary>Notices processes that have left the cluster, and taken their recent attempts with them. A restarted node
/// finds its own earlier process among them: the membership table keeps a dead member for an hour. Not thread-safe.
/// </summary>
internal sealed class Departures
{
    private ClusterMembershipSnapshot? _seen;

    /// <summary>Returns whether a snapshot has a dead member that the previous one did not have as dead.</summary>
    public bool HasNew(ClusterMembershipSnapshot members)
    {
        var before = _seen;
        _seen = members;
        return before?.Version != members.Version && members.Members.Values.Any(member =>
            member.Status == SiloStatus.Dead
            && before?.Members.GetValueOrDefault(member.SiloAddress)?.Status != SiloStatus.Dead);
    }
}
