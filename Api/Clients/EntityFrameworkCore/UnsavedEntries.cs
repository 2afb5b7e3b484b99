using System.Runtime.CompilerServices;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>Tracks the entries that a context has not saved yet. All outboxes of the context share it.</summary>
internal sealed class UnsavedEntries
{
    private static readonly ConditionalWeakTable<DbContext, UnsavedEntries> All = [];
    private readonly Dictionary<(string Collection, string JobId), OutboxEntry> _latest = [];
    private readonly DbContext _context;
    private readonly DbContextId _contextId;
    private OutboxWatch? _watch;

    private UnsavedEntries(DbContext context)
    {
        (_context, _contextId) = (context, context.ContextId);
        Unnamed = new UnnamedEntries(context);
        context.SavingChanges += (_, _) => PrepareSave();

        // An interceptor can add entries after the first event, for example when it dispatches domain events.
        context.SavedChanges += (_, _) => NoteSave();
        context.SavedChanges += (_, _) => EndSave();
        context.SaveChangesFailed += (_, _) => EndSave();
        context.SaveChangesFailed += (_, _) => Unnamed.EndTry();
    }

    public UnnamedEntries Unnamed { get; }

    /// <summary>The first entry that was added since the application last tried to save; null if there is none.
    /// </summary>
    public OutboxEntry? FirstSinceSave { get; private set; }

    public static UnsavedEntries Of(DbContext context)
    {
        // A pool reuses a context under a new id, and removes its event handlers.
        if (!All.TryGetValue(context, out var unsaved) || unsaved._contextId != context.ContextId)
        {
            All.AddOrUpdate(context, unsaved = new UnsavedEntries(context));
        }

        return unsaved;
    }

    public void Add(OutboxEntry entry, OutboxWatch watch)
    {
        _watch = watch;

        // Only the last change of a job counts.
        var job = (entry.Collection, entry.JobId);
        if (_latest.TryGetValue(job, out var earlier) && IsUnsaved(earlier))
        {
            _context.Remove(earlier);
        }

        _context.Add(_latest[job] = entry);
        FirstSinceSave ??= entry;

        // If an interceptor adds the entry, the save has already begun, and PrepareSave does not see it.
        OutboxIds.PlaceAfterStored(_context, [entry]);
    }

    private void PrepareSave() => OutboxIds.PlaceAfterStored(_context, _latest.Values.Where(IsUnsaved));

    private void NoteSave()
    {
        if (_latest.Count > 0)
        {
            _watch!.OnSaved(_context);
        }
    }

    private void EndSave()
    {
        FirstSinceSave = null;
        Unnamed.ForgetSaved();
        foreach (var (job, _) in _latest.Where(latest => !IsUnsaved(latest.Value)).ToList())
        {
            _latest.Remove(job);
        }
    }

    private bool IsUnsaved(OutboxEntry entry) => _context.Entry(entry).State == EntityState.Added;
}
