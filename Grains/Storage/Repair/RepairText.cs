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
        foreach (var group in groups.Where(static group => !group.IsExact))
        {
            Line("");
            Line($"In {NameOf(group.Group)}:");
            if (group.Group.IsSystem)
            {
                AddSystem(group);
            }
            else
            {
                AddVNode(group);
            }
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

    private void AddVNode(SalvageResult vnode)
    {
        Line($"  unfinished jobs kept: {vnode.KeptCount}");
        Line($"  jobs in doubt: {vnode.DoubtCount}");
        var unnamedMax = vnode.UnnamedLostCountMax;
        Line(unnamedMax switch
        {
            null => $"  lost jobs: {vnode.LostCount}, and an unknown number whose ids are lost too",
            <= 0 => $"  lost jobs: {vnode.LostCount}",
            _ => $"  lost jobs: {vnode.LostCount}, and up to {unnamedMax} whose ids are lost too",
        });
        AddNames(vnode.LostJobs, vnode.LostCount);
        AddList("schedules that are paused, because they may have been changed:", vnode.Paused);
        if (vnode.MayHaveLostDefinitions)
        {
            Line("  Schedules may be lost.");
        }

        if (vnode.MayHaveLostFinished)
        {
            Line("  Finished jobs may be lost, including dead ones.");
        }
    }

    private void AddSystem(SalvageResult system)
    {
        Line($"  routes kept as they were: {system.KeptCount}");
        AddList("routes that are paused, because they may have been changed. Check and resume them:", system.Paused);
        AddList("lost routes, whose jobs wait. Fill or define them, and then resume them:", system.LostRoutes);
        AddList("API keys that are deleted, because they may have been revoked. Create new ones:", system.RevokedKeys);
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

        if (count > namesMax)
        {
            Line($"    and {count - namesMax} more");
        }
    }

    private void Line(string text) => _text.Append(text).Append('\n');
}
