using System.Buffers.Text;
using System.Globalization;

namespace TimeMachine.Grains.Routing;

/// <summary>The position in a backup: the schedules of each vnode, the jobs of each vnode, then databases, API keys
/// and routes.</summary>
/// <param name="VNode">The vnode whose jobs are read. The three numbers after the last one mean databases, keys and
/// routes. The numbers after those mean the schedules of each vnode, and then the lanes of each vnode that did not fit
/// into its last page of jobs.</param>
/// <param name="After">The key at which reading resumes; empty at the beginning.</param>
/// <remarks>Schedules are read first, so the backup has each job that its schedules count as created. Routes are read
/// last, so the backup has the route of each job, unless the route was deleted. <c>tm</c> computes the
/// cursor after a part that it skips, so these numbers must keep their meaning.</remarks>
internal sealed record BackupCursor(int VNode, ReadOnlyMemory<byte> After)
{
    /// <summary>Returns the number for the schedules of the first vnode.</summary>
    public static int FirstOfSchedules(int vnodeCount) => vnodeCount + 3;

    /// <summary>Returns the number for the remaining lanes of the first vnode.</summary>
    public static int FirstOfLanes(int vnodeCount) => FirstOfSchedules(vnodeCount) + vnodeCount;

    /// <summary>Returns the group whose rows are read at this position.</summary>
    public GroupId GroupOf(int vnodeCount)
    {
        if (VNode < vnodeCount)
        {
            return GroupId.Of(new VNodeId(VNode));
        }

        var first = FirstOfSchedules(vnodeCount);
        return VNode < first ? GroupId.System : GroupId.Of(new VNodeId((VNode - first) % vnodeCount));
    }

    /// <summary>Returns the next position that belongs to another part of the backup; null if none follows.</summary>
    public BackupCursor? SkipPart(int vnodeCount)
    {
        var group = GroupOf(vnodeCount);
        if (group.IsSystem)
        {
            return null;
        }

        var isOfSchedules = VNode >= FirstOfSchedules(vnodeCount) && VNode < FirstOfLanes(vnodeCount);
        var next = isOfSchedules ? VNode + 1 : group.VNode.Value + 1;
        return new BackupCursor(next == FirstOfLanes(vnodeCount) ? 0 : next, default);
    }

    public string Encode() => string.Create(
        CultureInfo.InvariantCulture, $"{VNode}.{Base64Url.EncodeToString(After.Span)}");

    /// <summary>Decodes a client's cursor; null if it is invalid.</summary>
    public static BackupCursor? Decode(string? text, int vnodeCount)
    {
        var count = FirstOfLanes(vnodeCount) + vnodeCount;
        if (text is null)
        {
            return new BackupCursor(FirstOfSchedules(vnodeCount), default);
        }

        var cut = text.IndexOf('.', StringComparison.Ordinal);
        var number = text.AsSpan(0, Math.Max(0, cut));
        var isNumber = int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var vnode);
        return isNumber && vnode < count && Base64Url.IsValid(text.AsSpan(cut + 1))
            ? new BackupCursor(vnode, Base64Url.DecodeFromChars(text.AsSpan(cut + 1)))
            : null;
    }
}
