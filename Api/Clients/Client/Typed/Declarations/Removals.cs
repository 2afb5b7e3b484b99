using Microsoft.Extensions.Logging;

namespace TimeMachine.Client;

/// <summary>Ends the recorded declarations that no running code has any more.</summary>
/// <remarks>A schedule is deleted and not paused, because a release without a record would never resume it. A schedule
/// that an operator has paused stays, and so does a route.</remarks>
internal sealed partial class Removals(DeclarationContext context, ILogger log)
{
    /// <summary>Beyond this number, the oldest deleted schedules are forgotten, with an operator's changes.</summary>
    private const int GoneMax = 100;

    private int _roundCount;

    public async Task RunAsync(DeclarationRecord record, CancellationToken token)
    {
        var keys = record.Entries.Keys.Select(static path => new DeclaredKey(path))
            .Where(key => !record.IsDeclaredByRunningCode(key)).ToList();
        if (record.IsShared)
        {
            context.Warn($"Several programs or roles have the name '{context.Application}', so the options and "
                + "schedules that you remove from their code stay in force. Give each its own name in the setting "
                + $"TimeMachine:Application, and then call {RecordKeyOf(context.Application).Deletion}.");
            return;
        }

        if (context.Presence.MayBeIdleRole(record))
        {
            foreach (var key in keys.Where(key => !key.IsRoute && record.Find(key)!.State == EntryState.Declared))
            {
                context.Warn($"The {key.Name} stays, because this instance has no declarations and may be another role "
                    + "of the build that has declared it. Give each role its own name in the setting "
                    + $"TimeMachine:Application. If the schedule is left over, call {key.Deletion}.");
            }

            return;
        }

        var due = _roundCount == 0 ? keys : FindDue(keys, record);
        var stored = await context.Requests.ReadAsync(due, token).ConfigureAwait(false);
        var others = due.Exists(key => NeedsOthers(key, record.Find(key)!, stored.GetValueOrDefault(key)))
            ? await context.Store.ReadOthersAsync(token).ConfigureAwait(false)
            : [];
        foreach (var key in due)
        {
            var owner = others.FirstOrDefault(other => other.Value.Find(key) is { State: EntryState.Declared }).Key;
            await RemoveAsync(key, record.Find(key)!, stored.GetValueOrDefault(key), owner, token)
                .ConfigureAwait(false);
        }

        _roundCount++;
    }

    private static DeclaredKey RecordKeyOf(string application) =>
        DeclaredKey.OfSchedule(RecordStore.Collection, application);

    private static bool IsPaused(StoredState stored) => stored.Fields.TextOf("state") == "paused";

    private static bool NeedsOthers(DeclaredKey key, RecordEntry entry, StoredState? stored) =>
        !key.IsRoute && stored is not null && (entry.State == EntryState.Declared || !IsPaused(stored));

    private static void MarkGone(DeclarationRecord record, RecordEntry entry)
    {
        entry.State = EntryState.Gone;
        entry.Order = record.Entries.Values.Max(static one => one.Order ?? 0) + 1;
        var gone = record.Entries.Where(static one => one.Value.State == EntryState.Gone);
        foreach (var (path, _) in gone.OrderByDescending(static one => one.Value.Order).Skip(GoneMax).ToList())
        {
            record.Entries.Remove(path);
        }
    }

    /// <summary>An operator may resume a removed schedule. Each round looks at one, so its cost stays constant.
    /// </summary>
    private List<DeclaredKey> FindDue(List<DeclaredKey> keys, DeclarationRecord record)
    {
        var due = keys.FindAll(key => record.Find(key)!.State == EntryState.Declared || context.WasPutByCall(key));
        var paused = keys.FindAll(key => !key.IsRoute && record.Find(key)!.State == EntryState.Removed);
        return paused.Count == 0 ? due : [.. due, paused[_roundCount % paused.Count]];
    }

    private Task RemoveAsync(
        DeclaredKey key, RecordEntry entry, StoredState? stored, string? owner, CancellationToken token)
    {
        if (context.WasPutByCall(key))
        {
            return ForgetAsync(key, token);
        }

        if (stored is null)
        {
            var wasDeletedHere = !key.IsRoute && entry is { State: not EntryState.Declared, Set.Count: > 0 };
            return wasDeletedHere ? ChangeAsync(key, KeepAsGone, token) : ForgetAsync(key, token);
        }

        if (owner is not null)
        {
            if (entry.State != EntryState.Gone)
            {
                context.Warn($"The code no longer declares the {key.Name}, but it stays, because the application "
                    + $"'{owner}' declares it too. If that application no longer exists or was renamed, call "
                    + $"{key.Deletion} and {RecordKeyOf(owner).Deletion}.");
            }

            return ForgetAsync(key, token);
        }

        if (entry.State == EntryState.Gone)
        {
            context.Warn(
                $"The {key.Name} exists, but the code does not declare it. It stays, because there is no record of who "
                + $"has created it. If it is left over, declare it for one start, or call {key.Deletion}.");
            return Task.CompletedTask;
        }

        return key.IsRoute || IsPaused(stored)
            ? ChangeAsync(key, static (_, current) => current.State = EntryState.Removed, token)
            : DeleteAsync(key, stored, token);

        static void KeepAsGone(DeclarationRecord record, RecordEntry current)
        {
            if (current.State == EntryState.Removed)
            {
                MarkGone(record, current);
            }
        }
    }

    private async Task DeleteAsync(DeclaredKey key, StoredState stored, CancellationToken token)
    {
        Dictionary<string, string>? kept = null;
        if (!await ChangeAsync(key, NoteIntent, token).ConfigureAwait(false))
        {
            return;
        }

        if (!await context.Requests.TryDeleteAsync(key, stored.Version, token).ConfigureAwait(false))
        {
            await ForgetAsync(key, token).ConfigureAwait(false);
            return;
        }

        LogDeleted(log, key.Name);
        await context.Store.UpdateAsync(NoteResult, token).ConfigureAwait(false);

        void NoteIntent(DeclarationRecord record, RecordEntry entry)
        {
            kept = FieldRules.FindChanged(key, stored.Fields)
                .Where(field => field is not ("meta" or "route"))
                .Where(field => !entry.Explains(field, stored.Fields.HashOfField(field)))
                .ToDictionary(static field => field, field => stored.Fields[field]);
            entry.State = EntryState.Removed;
            entry.Kept = kept;
        }

        void NoteResult(DeclarationRecord record)
        {
            // Code that has declared it meanwhile must create it again.
            var entry = record.FindOrAdd(key);
            entry.By = null;
            entry.Kept = kept;
            if (entry.State == EntryState.Removed)
            {
                MarkGone(record, entry);
            }
        }
    }

    private Task<bool> ForgetAsync(DeclaredKey key, CancellationToken token) =>
        ChangeAsync(key, (record, _) => record.Entries.Remove(key.Path), token);

    /// <returns>False if the entry is gone, or code that declares it has started meanwhile.</returns>
    private async Task<bool> ChangeAsync(
        DeclaredKey key, Action<DeclarationRecord, RecordEntry> change, CancellationToken token)
    {
        var isRemoved = false;
        return await context.Store.UpdateAsync(Change, token).ConfigureAwait(false) is not null && isRemoved;

        void Change(DeclarationRecord record)
        {
            var entry = record.Find(key);
            isRemoved = entry is not null && !record.IsShared && !record.IsDeclaredByRunningCode(key);
            if (isRemoved)
            {
                change(record, entry!);
            }
        }
    }

    [LoggerMessage(LogLevel.Information, "The {Name} was deleted, because the code no longer declares it.")]
    private static partial void LogDeleted(ILogger logger, string name);
}
