using System.Globalization;

namespace TimeMachine.Storage.RaftLog;

/// <summary>A damaged place in a node's log. The offset is in bytes from the start of the slot's file. Slot, offset and
/// group are null if they are unknown or do not apply.</summary>
internal sealed record LogFinding(int? Slot, int? Offset, int? Group, string What)
{
    public override string ToString()
    {
        var place = Slot is null ? "" : string.Create(CultureInfo.InvariantCulture, $"slot {Slot} offset {Offset}: ");
        var group = Group is null ? "" : string.Create(CultureInfo.InvariantCulture, $"group {Group}: ");
        return place + group + What;
    }
}
