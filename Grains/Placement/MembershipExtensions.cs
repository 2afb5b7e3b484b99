namespace TimeMachine.Grains.Placement;

internal static class MembershipExtensions
{
    /// <summary>Returns the silo of a node; null if the node is not an active member. If several silos have the name,
    /// returns the one that started first: the others wait until it has ended.</summary>
    public static SiloAddress? Find(this ClusterMembershipSnapshot snapshot, ReadOnlySpan<char> node)
    {
        SiloAddress? found = null;
        foreach (var (silo, member) in snapshot.Members)
        {
            var isIt = member.Status == SiloStatus.Active && node.SequenceEqual(member.Name);
            if (isIt && (found is null || IsBefore(silo, found)))
            {
                found = silo;
            }
        }

        return found;
    }

    private static bool IsBefore(SiloAddress silo, SiloAddress other) => silo.Generation != other.Generation
        ? silo.Generation < other.Generation
        : silo.CompareTo(other) < 0;
}
