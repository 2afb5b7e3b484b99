namespace TimeMachine.Client;

/// <summary>The id of a type's own schedule changes with its lane. The new schedule is created only after the former
/// one has been deleted, so that no time runs twice, and an operator's pause lasts.</summary>
internal sealed class Predecessors(DeclarationContext context, DeclarationRecord record)
{
    /// <summary>Returns whether a declaration must wait, and warns if only an operator can end that wait.</summary>
    public bool AreAwaitedBy(WantedState wanted)
    {
        if (Find(wanted) is not { } former)
        {
            return false;
        }

        if (record.Find(former)!.State == EntryState.Removed)
        {
            context.Warn($"The {wanted.Key.Name} is created after the paused {former.Name} is resumed or deleted.");
        }

        return true;
    }

    /// <summary>Under a shared name nothing is deleted, so the wait would never end.</summary>
    private DeclaredKey? Find(WantedState wanted) =>
        wanted.Declaration.IsOwnSchedule && !record.IsShared && record.Find(wanted.Key)?.State != EntryState.Declared
            ? record.Entries.Keys.Select(static path => new DeclaredKey(path))
                .FirstOrDefault(key => !key.IsRoute && key.Collection == wanted.Key.Collection && IsReplaced(key))
            : null;

    private bool IsReplaced(DeclaredKey key) =>
        record.Find(key) is { State: not EntryState.Gone } entry
        && (key.Id == key.Collection || entry.Fields.Contains("lane"))
        && !context.Wanted.Exists(wanted => wanted.Key == key);
}
