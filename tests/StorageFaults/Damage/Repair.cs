namespace TimeMachine.StorageFaults.Damage;

/// <summary>What a repair has told the operator about one group.</summary>
internal sealed record RepairedGroup(GroupId Group, long InDoubtCount, long LostCount, bool MayHaveLostMore);

/// <summary>The operator's offline repair.</summary>
internal static class Repair
{
    /// <exception cref="InvalidDataException">Always: the product cannot repair a node's only copy.</exception>
    public static List<RepairedGroup> Run(TrialMachine machine) =>
        throw new InvalidDataException($"There is no repair for '{machine.Disk.DataDirectory}'.");
}
