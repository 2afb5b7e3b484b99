namespace TimeMachine.Api.Endpoints.Declarations;

/// <summary>The id of a type's own schedule changes with its lane. The new schedule is created only after the former
/// one has been deleted, so that no time runs twice, and an operator's pause lasts.</summary>
internal sealed class Predecessors(DeclarationContext context, DeclarationRecord record)
{
    private readonly ILookup<string, DeclaredKey> _undeclared = record.Keys
        .Except(context.Wanted.Select(static wanted => wanted.Key))
        .Where(static key => !key.IsRoute)
        .ToLookup(static key => key.Collection);

    /// <summary>Returns whether a declaration must wait, and warns if only an operator can end that wait.</summary>
    public bool AreAwaitedBy(WantedState wanted)
    {
        if (Find(wanted) is not { } former)
        {
            return false;
        }

        if (record.Find(former)!.State == EntryState.Removed)
        {
            context.Report.Warn(
                $"The {wanted.Key.Name} is created after the paused or finished {former.Name} is resumed or deleted.");
        }

        return true;
    }

    /// <summary>Returns whether a declaration waits for the end of this schedule.</summary>
    public bool Include(DeclaredKey schedule) => context.Wanted.Exists(wanted => Find(wanted) == schedule);

    /// <summary>Among roles nothing is deleted, so the wait would never end.</summary>
    private DeclaredKey? Find(WantedState wanted) =>
        wanted.IsOwnSchedule && record is { IsShared: false, OfRoles: null }
        && record.Find(wanted.Key)?.State != EntryState.Declared
            ? _undeclared[wanted.Key.Collection].FirstOrDefault(IsReplaced)
            : null;

    private bool IsReplaced(DeclaredKey key) =>
        record.Find(key) is { State: not EntryState.Gone } entry
        && (key.Id == key.Collection || entry.Fields.Contains("lane"));
}
