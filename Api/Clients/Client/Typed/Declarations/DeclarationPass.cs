namespace TimeMachine.Client;

/// <summary>Applies some declarations in four steps: read, record the intent, send the requests, record the result. If
/// another instance or an operator comes between, it begins again.</summary>
/// <param name="context">The application.</param>
/// <param name="hasStarted">Whether the host has started. A refusal is then logged, and the others go on.</param>
internal sealed class DeclarationPass(DeclarationContext context, bool hasStarted)
{
    private DeclaredKey? _first;

    /// <exception cref="TimeMachineException">A later try may succeed.</exception>
    /// <exception cref="InvalidOperationException">The cluster has refused a declaration.</exception>
    /// <exception cref="NoRecordException">The record cannot be kept.</exception>
    public async Task RunAsync(IReadOnlyList<WantedState> wanted, CancellationToken token)
    {
        for (var tries = 0; tries < RecordStore.TriesMax; tries++)
        {
            // The record is read first. So if it is still the same at the intent, it explains what was read after it.
            var record = await context.Store.ReadAsync(token).ConfigureAwait(false);
            var predecessors = new Predecessors(context, record);
            var ready = wanted.Where(one => !predecessors.AreAwaitedBy(one)).ToList();
            if (ready.Count == 0)
            {
                return;
            }

            var plans = await PlanAsync(ready, record, token).ConfigureAwait(false);
            if (await TryNoteIntentAsync(plans, record.EntriesToJson(), token).ConfigureAwait(false)
                && await TryApplyAsync(plans, token).ConfigureAwait(false))
            {
                return;
            }
        }

        throw RecordStore.Contended();
    }

    private static bool IsConflict(TimeMachineException refusal, FieldPlan plan) =>
        refusal.Code is RequestError.VersionMismatch or DeclaredRequests.ScheduleNotFound
        || (plan.Wanted.Key.IsRoute && plan.Stored is not null && refusal.Code == RequestError.RouteNotFound);

    private async Task<List<FieldPlan>> PlanAsync(
        IReadOnlyList<WantedState> wanted, DeclarationRecord record, CancellationToken token)
    {
        var stored = await context.Requests.ReadAsync([.. wanted.Select(static one => one.Key)], token)
            .ConfigureAwait(false);
        var plans = wanted.Select(one => new FieldPlan(one, stored.GetValueOrDefault(one.Key), record.Find(one.Key)))
            .ToList();
        var others = plans.Exists(static plan => plan.HasUnnamedFields)
            ? await context.Store.ReadOthersAsync(token).ConfigureAwait(false)
            : [];
        foreach (var plan in plans)
        {
            var entries = others.Values.Select(other => other.Find(plan.Wanted.Key));
            foreach (var entry in entries.Where(static entry => entry is { State: EntryState.Declared }))
            {
                plan.Yield(entry!);
            }

            plan.Decide(ResettingOf(record, plan.Wanted.Key));
        }

        return plans;
    }

    private Resetting ResettingOf(DeclarationRecord record, DeclaredKey key)
    {
        if (record.IsShared)
        {
            return Resetting.Never;
        }

        return hasStarted && context.Presence.IsOnlyOneToDeclare(record, key) ? Resetting.Now : Resetting.WithNewValues;
    }

    private async Task<bool> TryNoteIntentAsync(List<FieldPlan> plans, string entries, CancellationToken token)
    {
        var isCurrent = false;
        if (await context.Store.UpdateAsync(NoteAll, token).ConfigureAwait(false) is null)
        {
            // The record needs a route, so the first route of a database comes before its intent.
            await context.Requests.SetAsync(plans[0].Wanted, token).ConfigureAwait(false);
            _first = plans[0].Wanted.Key;
            return !_first.IsRoute;
        }

        context.HasJoined |= isCurrent;
        return isCurrent;

        void NoteAll(DeclarationRecord record)
        {
            isCurrent = record.EntriesToJson() == entries;
            if (!isCurrent)
            {
                return;
            }

            if (!context.HasJoined)
            {
                context.Presence.Join(record);
            }

            plans.ForEach(plan => NoteIntent(plan, record));
        }
    }

    private void NoteIntent(FieldPlan plan, DeclarationRecord record)
    {
        var key = plan.Wanted.Key;
        var entry = record.FindOrAdd(key);
        entry.By = context.Presence.SignatureFor(plan.Wanted);
        entry.Order = null;
        plan.NoteIntent(entry);
        if (!plan.IsChange)
        {
            plan.NoteResult(entry, plan.Stored!.Fields);
        }

        // A release without a record may have left the schedule of this type behind.
        if (plan.IsAdopted && plan.Wanted.Declaration.IsOfJobType && key != _first)
        {
            record.Entries.TryAdd(DeclaredKey.OfSchedule(key.Id, key.Id).Path, new() { State = EntryState.Gone });
        }
    }

    private async Task<bool> TryApplyAsync(List<FieldPlan> plans, CancellationToken token)
    {
        var versions = new Dictionary<FieldPlan, long?>();
        foreach (var plan in plans)
        {
            try
            {
                versions[plan] = await SendAsync(plan, token).ConfigureAwait(false);
            }
            catch (TimeMachineException refusal) when (IsConflict(refusal, plan))
            {
                return false;
            }
            catch (TimeMachineException refusal) when (DeclaredRequests.IsRefusal(refusal))
            {
                var explained = context.Requests.Explain(plan.Wanted.Key, refusal);
                if (!hasStarted)
                {
                    throw explained;
                }

                context.Warn(explained.Message);
            }
        }

        await NoteResultsAsync(versions, token).ConfigureAwait(false);
        return true;
    }

    /// <returns>The version after the request; null if a schedule has no time in the future.</returns>
    private async Task<long?> SendAsync(FieldPlan plan, CancellationToken token)
    {
        var wanted = plan.Wanted;
        if (plan.Stored is not { } stored)
        {
            return await CreateAsync(plan, token).ConfigureAwait(false);
        }

        // An equal patch connects a schedule to a route that was created again, and fails for a route that is going.
        if (!plan.IsChange && wanted.Key.IsRoute && !stored.Fields.ContainsKey("deleting"))
        {
            return stored.Version;
        }

        var ifVersion = plan.Resets.Count > 0 ? stored.Version : (long?)null;
        var patch = wanted.PatchOf(stored).With(plan.Resets);
        return await context.Requests.PatchAsync(wanted.Key, patch, ifVersion, token).ConfigureAwait(false);
    }

    private async Task<long?> CreateAsync(FieldPlan plan, CancellationToken token)
    {
        var (key, fields) = (plan.Wanted.Key, plan.Wanted.Create);
        try
        {
            return await context.Requests.CreateAsync(key, fields.With(plan.Restored), token).ConfigureAwait(false);
        }
        catch (TimeMachineException refusal)
            when (plan.Restored.Count > 0 && refusal.Code is RequestError.InvalidRequest or RequestError.RouteNotFound)
        {
            var version = await context.Requests.CreateAsync(key, fields, token).ConfigureAwait(false);
            context.Warn($"The {key.Name} has returned without {plan.Restored.ToJson()}. {refusal.Message}");
            return version;
        }
    }

    private async Task NoteResultsAsync(Dictionary<FieldPlan, long?> versions, CancellationToken token)
    {
        // The node rewrites some values, such as the id of a time zone. The record needs the stored form.
        var changed = versions.Keys.Where(static plan => plan.IsChange).ToList();
        var stored = await context.Requests.ReadAsync([.. changed.Select(static plan => plan.Wanted.Key)], token)
            .ConfigureAwait(false);
        await context.Store.UpdateAsync(record => changed.ForEach(plan => NoteResult(plan, record)), token)
            .ConfigureAwait(false);
        foreach (var plan in versions.Keys)
        {
            if ((stored.GetValueOrDefault(plan.Wanted.Key) ?? plan.Stored) is { } after)
            {
                plan.FindWarnings(after.Fields).ToList().ForEach(context.Warn);
            }
        }

        void NoteResult(FieldPlan plan, DeclarationRecord record)
        {
            var entry = record.FindOrAdd(plan.Wanted.Key);
            if (entry.By == context.Presence.SignatureFor(plan.Wanted))
            {
                var after = stored.GetValueOrDefault(plan.Wanted.Key);
                plan.NoteResult(entry, after?.Version == versions[plan] ? after?.Fields : null);
            }
            else
            {
                // Two versions have sent requests at once. The one with the higher rank repeats its request.
                plan.NoteValues(entry);
                entry.By = null;
            }
        }
    }
}
