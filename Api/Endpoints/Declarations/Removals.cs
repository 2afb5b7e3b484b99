namespace TimeMachine.Api.Endpoints.Declarations;

/// <summary>Ends the recorded declarations that no running code has any more.</summary>
/// <remarks>A schedule is deleted and not paused, because a release without a record would never resume it. One that
/// has used some of its count is paused instead, because a new one would count from zero. A schedule that an operator
/// has paused stays, and so does a route.</remarks>
internal sealed class Removals(DeclarationContext context)
{
    /// <summary>Beyond this number, the oldest deleted schedules are forgotten, with an operator's changes.</summary>
    private const int GoneMax = 100;

    private const string OwnNames = "Give each its own name in the setting TimeMachine:Application";

    private Instance Instance => context.Instance;

    public async Task RunAsync(DeclarationRecord record)
    {
        if (record.IsShared)
        {
            context.Report.Warn($"Several programs or roles have the name '{Instance.Application}', so the options and "
                + $"schedules that you remove from their code stay in force. {OwnNames}, and then call "
                + $"{DeclaredKey.OfRecord(Instance.Application).Deletion}.");
            return;
        }

        var due = record.Keys.Where(key => !record.IsDeclaredByRunningCode(key) && IsDue(key, record.Find(key)!))
            .ToList();
        var stored = await context.Calls.ReadAsync(due);
        var others = due.Exists(key => NeedsOthers(key, record.Find(key)!, stored.GetValueOrDefault(key)))
            ? await context.Store.ReadOthersAsync()
            : [];
        foreach (var key in due)
        {
            var owner = others.FirstOrDefault(other => other.Value.Find(key) is { State: EntryState.Declared }).Key;
            try
            {
                await (WasInterrupted(key, record.Find(key)!, stored) ? CancelMissedAsync(key) : Task.CompletedTask);
                await RemoveAsync(key, record, stored.GetValueOrDefault(key), owner);
            }
            catch (RefusedException refusal) when (refusal.Error.Code == ErrorCodes.Forbidden)
            {
                WarnOfStay($"The code no longer declares the {key.Name}, but it stays. {refusal.Message}");
            }
            catch (RefusedException refusal) when (refusal.Error.Code == ErrorCodes.VersionMismatch)
            {
                // Somebody has changed the schedule since it was read.
                throw RecordStore.Contended();
            }
        }
    }

    private static bool IsActive(StoredState stored) => stored.Schedule?.State == ScheduleStatus.Active;

    private static bool NeedsOthers(DeclaredKey key, RecordEntry entry, StoredState? stored) =>
        !key.IsRoute && stored is not null && (entry.State == EntryState.Declared || IsActive(stored));

    /// <summary>Returns whether an earlier request has ended a schedule, but has not recorded that.</summary>
    private static bool WasInterrupted(
        DeclaredKey key, RecordEntry entry, Dictionary<DeclaredKey, StoredState> stored) =>
        !key.IsRoute && entry.State == EntryState.Removed
        && (!stored.ContainsKey(key) || entry.PausedVersion == RecordEntry.AnyVersion);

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

    private static void MarkRemoved(DeclarationRecord record, RecordEntry entry) => entry.State = EntryState.Removed;

    private void WarnOfStay(string reason) => context.Report.Warn(context.MayRead
        ? reason
        : "A schedule stays although the code does not declare it. A key with the scope read is told which, and why.");

    /// <summary>An operator may resume a removed schedule at any time.</summary>
    private bool IsDue(DeclaredKey key, RecordEntry entry) =>
        Instance.Phase == Phase.Started || entry.State == EntryState.Declared || Instance.PutByCalls.Contains(key)
        || (!key.IsRoute && entry.State == EntryState.Removed);

    private Task RemoveAsync(DeclaredKey key, DeclarationRecord record, StoredState? stored, string? owner)
    {
        var entry = record.Find(key)!;
        if (Instance.PutByCalls.Contains(key))
        {
            return ForgetAsync(key);
        }

        if (stored is null)
        {
            var wasDeletedHere = !key.IsRoute && entry is { State: not EntryState.Declared, Set.Count: > 0 };
            return wasDeletedHere ? ChangeAsync(key, KeepAsGone) : ForgetAsync(key);
        }

        if (owner is not null)
        {
            if (entry.State != EntryState.Gone)
            {
                WarnOfStay($"The code no longer declares the {key.Name}, but it stays, because the "
                    + $"application '{owner}' declares it too. If that application no longer exists or was renamed, "
                    + $"call {key.Deletion} and {DeclaredKey.OfRecord(owner).Deletion}.");
            }

            return ForgetAsync(key);
        }

        if (FindDoubt(key, record) is { } doubt)
        {
            WarnOfStay(doubt);
            return Task.CompletedTask;
        }

        return key.IsRoute || stored.IsPaused ? ChangeAsync(key, MarkRemoved) : EndAsync(key, record, stored);

        static void KeepAsGone(DeclarationRecord record, RecordEntry current)
        {
            if (current.State == EntryState.Removed)
            {
                MarkGone(record, current);
            }
        }
    }

    /// <summary>Returns why an existing schedule may not be this code's to remove; null if it is.</summary>
    private string? FindDoubt(DeclaredKey key, DeclarationRecord record)
    {
        if (record.Find(key)!.State == EntryState.Gone)
        {
            return $"The {key.Name} exists, but the code does not declare it. It stays, because there is no record of "
                + $"who has created it. If it is left over, declare it for one start, or call {key.Deletion}.";
        }

        return !key.IsRoute && record.OfRoles is not null
            ? $"The code does not declare the {key.Name}. It stays, because it may belong to another role or program "
                + $"with the name '{Instance.Application}'. {OwnNames}. If there is only one, set that name there."
            : null;
    }

    /// <summary>A schedule with a new id waits until its predecessor is deleted.</summary>
    private Task EndAsync(DeclaredKey key, DeclarationRecord record, StoredState stored) =>
        stored.HasCounted && !(IsActive(stored) && new Predecessors(context, record).Include(key))
            ? PauseAsync(key, stored)
            : DeleteAsync(key, stored);

    /// <summary>A local node starts with its application, and creates the missed jobs before it knows the new code.
    /// </summary>
    private Task CancelMissedAsync(DeclaredKey key) => context.Store.Last.Find(key)?.UnwantedSince is { } sinceMs
        ? context.Calls.CancelJobsAsync(key, sinceMs)
        : Task.CompletedTask;

    private async Task PauseAsync(DeclaredKey key, StoredState stored)
    {
        if (!await ChangeAsync(key, IsActive(stored) ? NoteIntent : MarkRemoved))
        {
            return;
        }

        if (!IsActive(stored))
        {
            await CancelMissedAsync(key);
            return;
        }

        long version;
        try
        {
            version = await context.Calls.PauseAsync(key, stored.Version);
        }
        catch (RefusedException refusal) when (refusal.IsFinal)
        {
            // Any pause is now an operator's.
            await context.Store.UpdateAsync(record => record.Find(key)?.PausedVersion = null);
            throw;
        }

        context.Report.Changes.Enqueue($"The {key.Name} was paused, because the code no longer declares it.");
        await CancelMissedAsync(key);
        await context.Store.UpdateAsync(NoteResult);

        static void NoteIntent(DeclarationRecord record, RecordEntry entry)
        {
            entry.State = EntryState.Removed;
            entry.PausedVersion = RecordEntry.AnyVersion;
        }

        void NoteResult(DeclarationRecord record)
        {
            // Code that has declared it meanwhile must resume it.
            var entry = record.FindOrAdd(key);
            entry.By = null;
            entry.PausedVersion = version;
        }
    }

    private async Task DeleteAsync(DeclaredKey key, StoredState stored)
    {
        Dictionary<string, string>? kept = null;

        // An instance that has given up on this request may be putting the schedule by a call.
        if (!await ChangeAsync(key, NoteIntent) || Instance.Aborted.IsCancellationRequested)
        {
            return;
        }

        await context.Calls.DeleteAsync(key, stored.Version);
        context.Report.Changes.Enqueue($"The {key.Name} was deleted, because the code no longer declares it.");
        await CancelMissedAsync(key);
        await context.Store.UpdateAsync(NoteResult);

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

    private Task<bool> ForgetAsync(DeclaredKey key) => ChangeAsync(key, (record, _) => record.Entries.Remove(key.Path));

    /// <returns>False if the entry is gone, or code that declares it has started meanwhile.</returns>
    private async Task<bool> ChangeAsync(DeclaredKey key, Action<DeclarationRecord, RecordEntry> change)
    {
        var isRemoved = false;
        return await context.Store.UpdateAsync(Change) is not null && isRemoved;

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
}
