using System.Text;
using TimeMachine.Core.Node.Salvage;

namespace TimeMachine.Storage.Repair;

/// <summary>Writes the report of a repair for the operator.</summary>
/// <param name="namesMax">How many names of each list to show.</param>
internal sealed class RepairText(int namesMax)
{
    private readonly StringBuilder _text = new();

    public static string NameOf(GroupId group) => group.IsSystem ? "the system group" : $"vnode {group.Value - 1}";

    public static string OfPeers(IEnumerable<GroupId> groups) => string.Concat(groups.Select(static group =>
        $"The replica of {NameOf(group)} is damaged, and was left as it is. Once the node runs, the other nodes "
        + "rebuild it. If none of them has intact rows, see docs/repair.md.\n"));

    public string Of(IReadOnlyList<SalvageResult> groups, RepairFiles paths)
    {
        var hasLoss = groups.Any(static group => !group.IsExact);
        Line($"The node is repaired, {(hasLoss ? "but some data could not be read" : "and nothing was lost")}.");
        if (groups.Where(static group => group is { IsExact: false, Group.IsSystem: false }).ToList() is [_, ..] vnodes)
        {
            AddVNodes(vnodes);
        }

        if (groups.SingleOrDefault(static group => group is { IsExact: false, Group.IsSystem: true }) is { } system)
        {
            AddSystem(system);
        }

        Line("");
        Line($"The old files are in {paths.Kept} and {paths.KeptLog}. Delete both when you no longer need them.");
        if (hasLoss)
        {
            Line("To get lost data back from a backup, run: tm backup restore FILE --fill");
            Line("For a local node, add --local and its directory to each command.");
            Line("No job in doubt is sent or deleted until you decide. See docs/repair.md.");
        }

        return _text.ToString();
    }

    /// <summary>An id may contain terminal control characters.</summary>
    private static string Printable(string name) =>
        string.Concat(name.Select(static letter => char.IsControl(letter) ? $"\\u{(int)letter:x4}" : $"{letter}"));

    private static string TextOfLost(long namedCount, long? unnamedMax) => (namedCount, unnamedMax) switch
    {
        (_, 0) => $"{namedCount}",
        (0, null) => "an unknown number. Their ids are lost too",
        (0, _) => $"up to {unnamedMax}. Their ids are lost too",
        (_, null) => $"{namedCount} with known ids, and an unknown number whose ids are lost too",
        _ => $"{namedCount} with known ids, and up to {unnamedMax} whose ids are lost too",
    };

    private void AddVNodes(List<SalvageResult> vnodes)
    {
        var lostCount = vnodes.Sum(static vnode => vnode.LostCount);
        var unnamedMax = vnodes.Exists(static vnode => vnode.UnnamedLostCountMax is null)
            ? null
            : vnodes.Sum(static vnode => vnode.UnnamedLostCountMax > 0 ? vnode.UnnamedLostCountMax : 0);
        var numbers = string.Join(", ", vnodes.Select(static vnode => vnode.Group.Value - 1).Order());
        Line("");
        Line(vnodes switch
        {
            [var only] => $"In {NameOf(only.Group)}:",
            _ when vnodes.Count > namesMax => $"In {vnodes.Count} vnodes together:",
            _ => $"In the vnodes {numbers} together:",
        });
        Line($"  unfinished jobs kept as they were: {vnodes.Sum(static vnode => vnode.KeptCount)}");
        Line($"  jobs in doubt, which wait for your decision: {vnodes.Sum(static vnode => vnode.DoubtCount)}");
        Line($"  lost jobs: {TextOfLost(lostCount, unnamedMax)}");
        AddNames([.. vnodes.SelectMany(static vnode => vnode.LostJobs)], lostCount);
        AddList(
            "schedules that are paused, because they may have been changed. Check them, and run tm schedule resume:",
            [.. vnodes.SelectMany(static vnode => vnode.Paused)]);
        if (vnodes.Exists(static vnode => vnode.MayHaveLostDefinitions))
        {
            Line("  Schedules may be lost.");
        }

        if (vnodes.Exists(static vnode => vnode.MayHaveLostFinished))
        {
            Line("  Finished jobs may be lost, including dead ones.");
        }
    }

    private void AddSystem(SalvageResult system)
    {
        Line("");
        Line($"In {NameOf(system.Group)}:");
        Line($"  routes kept as they were: {system.KeptCount}");
        AddList("routes that are paused, because they may have been changed. Check and resume them:", system.Paused);
        AddList("lost routes, whose jobs wait. Fill or define them, and then resume them:", system.LostRoutes);
        AddList(
            "API keys that are deleted, because they may have been revoked. Replace those that you still need:",
            system.RevokedKeys);
        if (system.MayHaveLostDefinitions)
        {
            Line("  Other routes, databases and API keys may be lost.");
        }
    }

    private void AddList(string title, IReadOnlyList<string> names)
    {
        if (names.Count > 0)
        {
            Line($"  {title}");
            AddNames(names, names.Count);
        }
    }

    private void AddNames(IReadOnlyList<string> names, long count)
    {
        foreach (var name in names.Take(namesMax))
        {
            Line($"    {Printable(name)}");
        }

        if (count - Math.Min(names.Count, namesMax) is > 0 and var moreCount)
        {
            Line($"    and {moreCount} more");
        }
    }

    private void Line(string text) => _text.Append(text).Append('\n');
}
