namespace TimeMachine.Api.Endpoints.Declarations;

/// <summary>Applies some routes, or some schedules, in four steps: read, record the intent, write, record the result.
/// If another instance or an operator comes between, it begins again. A refusal goes into the report.</summary>
internal sealed class DeclarationPass(DeclarationContext context)
{
    private readonly PlanWriter _writer = new(context);
    private DeclaredKey? _first;

    /// <summary>Returns whether no other code or role may still name a field that this code does not.</summary>
    public static bool MayReset(DeclarationContext context, DeclarationRecord record, DeclaredKey key) =>
        !IsOfRoles(context, record, key) && context.Codes.IsOnlyOneToDeclare(record, key);

    /// <exception cref="RefusedException">A later try may succeed.</exception>
    /// <exception cref="NoRecordException">The record cannot be kept.</exception>
    public async Task RunAsync(IReadOnlyList<WantedState> wanted)
    {
        for (var tries = 0; tries < RecordStore.TriesMax; tries++)
        {
            // The record is read first. So if it is still the same at the intent, it explains what was read after it.
            var record = await context.Store.ReadAsync();
            var predecessors = new Predecessors(context, record);
            var ready = wanted.Where(one => !predecessors.AreAwaitedBy(one)).ToList();
            if (ready.Count == 0 || await TryAsync(await PlanAsync(ready, record), record.EntriesToJson()))
            {
                return;
            }
        }

        throw RecordStore.Contended();
    }

    /// <summary>Creates what is missing, and sets the named fields.</summary>
    public async Task RunWithoutRecordAsync(IReadOnlyList<WantedState> wanted)
    {
        for (var tries = 0; tries < RecordStore.TriesMax; tries++)
        {
            var stored = await context.Calls.ReadAsync(wanted.Select(static one => one.Key));
            var plans = wanted.Select(one => new FieldPlan(one, stored.GetValueOrDefault(one.Key), null)).ToList();
            plans.ForEach(static plan => plan.Decide(Resetting.Never));
            if (await _writer.TryWriteAsync(plans) is not null)
            {
                return;
            }
        }

        throw RecordStore.Contended();
    }

    /// <summary>A role that has a job type's schedule may also have other options for its route.</summary>
    private static bool IsOfRoles(DeclarationContext context, DeclarationRecord record, DeclaredKey key) =>
        record.IsShared
        || (key.IsRoute && DeclaredKey.OfSchedule(key.Id, key.Id) is var schedule
            && record.OfRoles?.Contains(schedule.Hash) == true
            && record.Find(schedule)?.State == EntryState.Declared
            && !context.Codes.Own.Keys.Contains(schedule.Hash));

    /// <summary>A route with another version may be a new one with the old id. Only a write connects a schedule to it.
    /// </summary>
    private static void NoteNewRoutes(List<FieldPlan> plans, DeclarationRecord record)
    {
        var routes = plans.Where(plan => plan.Wanted.Key.IsRoute
                && (plan.Stored is null || plan.Stored.Version != record.Find(plan.Wanted.Key)?.Version))
            .Select(static plan => RecordHash.Of(plan.Wanted.Key.Id)).ToHashSet();
        var entries = record.Entries.Values;
        foreach (var entry in entries.Where(one => routes.Contains(one.Set.GetValueOrDefault("route", ""))))
        {
            entry.By = null;
        }
    }

    private async Task<List<FieldPlan>> PlanAsync(IReadOnlyList<WantedState> wanted, DeclarationRecord record)
    {
        var stored = await context.Calls.ReadAsync(wanted.Select(static one => one.Key));
        var plans = wanted.Select(one => new FieldPlan(one, stored.GetValueOrDefault(one.Key), record.Find(one.Key))
        {
            Signature = context.Codes.SignatureFor(one),
            HasForeignRoute = one.Patch.TextOf("route") is { } route
                && !context.Codes.Own.Keys.Contains(DeclaredKey.OfRoute(route).Hash),
        }).ToList();
        var others = plans.Exists(static plan => plan.HasUnnamedFields) ? await context.Store.ReadOthersAsync() : [];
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
        if (IsOfRoles(context, record, key))
        {
            return Resetting.Never;
        }

        return context.HasStarted && MayReset(context, record, key) ? Resetting.Now : Resetting.WithNewValues;
    }

    /// <returns>False if the pass must begin again.</returns>
    private async Task<bool> TryAsync(List<FieldPlan> plans, string entries)
    {
        var isCurrent = false;
        if (await context.Store.UpdateAsync(NoteAll) is null)
        {
            // The record needs a route, so the first route of a database comes before its intent.
            _first = plans[0].Wanted.Key;
            return await _writer.TryWriteAsync([plans[0]]) is { } written && (written.Count == 0 || !_first.IsRoute);
        }

        context.HasJoined |= isCurrent;
        if (!isCurrent || await _writer.TryWriteAsync(plans) is not { } versions)
        {
            return false;
        }

        await NoteResultsAsync(versions);
        return true;

        void NoteAll(DeclarationRecord record)
        {
            isCurrent = record.EntriesToJson() == entries;
            if (!isCurrent)
            {
                return;
            }

            if (!context.HasJoined)
            {
                context.Codes.Join(record);
            }

            NoteNewRoutes(plans, record);
            plans.ForEach(plan => NoteIntent(plan, record));
        }
    }

    private void NoteIntent(FieldPlan plan, DeclarationRecord record)
    {
        var key = plan.Wanted.Key;
        var entry = record.FindOrAdd(key);
        entry.By = plan.Signature;
        entry.Order = null;
        plan.NoteIntent(entry);
        if (!plan.IsChange)
        {
            plan.NoteResult(entry, plan.Stored);
        }

        // A release without a record may have left the schedule of this type behind.
        if (plan.IsAdopted && plan.Wanted.Type is not null && key != _first)
        {
            record.Entries.TryAdd(DeclaredKey.OfSchedule(key.Id, key.Id).Path, new() { State = EntryState.Gone });
        }
    }

    private async Task NoteResultsAsync(Dictionary<FieldPlan, long?> versions)
    {
        // The grains rewrite some values, such as the id of a time zone. The record needs the stored form.
        var changed = versions.Keys.Where(static plan => plan.IsChange).ToList();
        var stored = await context.Calls.ReadAsync(changed.Select(static plan => plan.Wanted.Key));
        foreach (var plan in versions.Keys)
        {
            if ((stored.GetValueOrDefault(plan.Wanted.Key) ?? plan.Stored) is { } after)
            {
                PlanMessages.Report(context, plan, after);
            }
        }

        await context.Store.UpdateAsync(record => changed.ForEach(plan => NoteResult(plan, record)));

        void NoteResult(FieldPlan plan, DeclarationRecord record)
        {
            var entry = record.FindOrAdd(plan.Wanted.Key);
            if (entry.By == plan.Signature)
            {
                var after = stored.GetValueOrDefault(plan.Wanted.Key);
                plan.NoteResult(entry, after?.Version == versions[plan] ? after : null);
            }
            else
            {
                // Two versions have written at once. The one with the higher rank repeats its write.
                plan.NoteValues(entry);
                entry.By = null;
            }
        }
    }
}
