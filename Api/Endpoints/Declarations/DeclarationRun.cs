namespace TimeMachine.Api.Endpoints.Declarations;

/// <summary>Carries out one request of an application. The model is in docs/adr/0070-a-record-of-declarations.md.
/// </summary>
/// <remarks>Its methods throw <see cref="RefusedException"/> if a later request may succeed.</remarks>
internal sealed class DeclarationRun(DeclarationContext context)
{
    private const int UsualPauseMs = 30_000;

    /// <summary>During a deployment, the end of the other code should be noticed soon.</summary>
    private const int OverlapPauseMs = 5_000;

    /// <summary>Without a record, there is nothing to keep in force.</summary>
    private const int NoRecordPauseMs = 300_000;

    /// <summary>The record after the request; null if it cannot be read.</summary>
    private DeclarationRecord? _record;

    /// <summary>What the instance has seen after this request.</summary>
    public Sightings Seen { get; private set; } = context.Instance.Seen;

    /// <summary>The time until the instance's next request.</summary>
    public int PauseMs => _record switch
    {
        { Codes.Count: > 1, IsShared: false } => OverlapPauseMs,
        _ when !context.Store.Exists && context.Wanted.Count == 0 => NoRecordPauseMs,
        _ => UsualPauseMs,
    };

    /// <summary>Whether the end of the start would change nothing.</summary>
    public bool IsSettled => _record is { Codes.Count: 1, IsShared: false } record
        && !context.Wanted.Exists(one => IsDue(one, record))
        && !Undeclared(record).Any(key => !key.IsRoute || record.Find(key)!.State == EntryState.Declared);

    /// <summary>The recorded routes that no running code declares; none for a key that may not read.</summary>
    public IEnumerable<string> FormerRoutes => _record is not null && context.MayRead
        ? Undeclared(_record).Where(static key => key.IsRoute).Select(static key => key.Id)
        : [];

    public async Task RunAsync()
    {
        try
        {
            _record = await context.Store.ReadAsync();
            await (context.Instance.Phase switch
            {
                Phase.Stopped => LeaveAsync(),
                Phase.Routes or Phase.Starting => StartAsync(_record),
                _ => RenewAsync(_record),
            });
            _record = context.Store.Last;
        }
        catch (NoRecordException failure)
        {
            Seen = context.Instance.Seen;
            await DoWithoutRecordAsync(failure);
        }
    }

    private static IEnumerable<DeclaredKey> Undeclared(DeclarationRecord record) =>
        record.Keys.Where(key => !record.IsDeclaredByRunningCode(key));

    private Task LeaveAsync() =>
        context.Store.Exists ? context.Store.UpdateAsync(context.Codes.Leave) : Task.CompletedTask;

    private async Task StartAsync(DeclarationRecord before)
    {
        var names = new TypeNames(context);
        if (await names.RefuseTakenAsync(recorded: null) is not [])
        {
            return;
        }

        await ApplyAsync(context.Wanted.FindAll(static one => one.Key.IsRoute));

        // Another application may have recorded the same name meanwhile. At least one of the two sees that here.
        if (await names.RefuseTakenAsync(before) is not [] and var taken)
        {
            await context.Store.UpdateAsync(record => taken.ForEach(route => record.Find(route)?.Type = null));
        }

        if (context.Instance.Phase != Phase.Routes && context.Report.Refusals.IsEmpty)
        {
            await ApplyAsync(context.Wanted.FindAll(static one => !one.Key.IsRoute));
        }
    }

    /// <summary>Removes what no running code declares, and applies again what code that has gone has changed.</summary>
    private async Task RenewAsync(DeclarationRecord before)
    {
        var isFirst = context.Instance.Phase == Phase.Started;
        if (isFirst && !before.Codes.Exists(code => code.Instances.Exists(one => one.Id == context.Instance.Id)))
        {
            await StartAsync(before);
        }

        if (!context.Report.Refusals.IsEmpty || (!context.Store.Exists && context.Wanted.Count == 0))
        {
            return;
        }

        Seen = Seen.After(context.Store.Last, context.Instance.WaitedMs);
        var taken = await new TypeNames(context).RefuseTakenAsync(context.Store.Last);
        var wanted = context.Wanted.FindAll(one => !taken.Contains(one.Key));
        if (await context.Store.UpdateAsync(record => Show(record, wanted)) is not { } renewed)
        {
            // The database has no route. It was deleted, or waits for a restore.
            return;
        }

        context.HasJoined = true;
        var due = wanted.FindAll(one => IsDue(one, renewed));
        var waiting = due.FindAll(new Predecessors(context, renewed).AreAwaitedBy);
        await ApplyAsync(due.FindAll(static one => one.Key.IsRoute));
        await ApplyAsync([.. due.Where(static one => !one.Key.IsRoute).Except(waiting)]);
        await new Removals(context).RunAsync(renewed);
        await ApplyAsync(waiting);
    }

    private void Show(DeclarationRecord record, List<WantedState> wanted)
    {
        // An instance sends no heartbeat while it starts, so a long start may have removed it from the record.
        if (context.Instance.Phase == Phase.Started)
        {
            context.Codes.Join(record);
        }
        else
        {
            context.Codes.Renew(record, Seen);
        }

        // An application of 0.5.0 drops this field when it writes the record.
        wanted.ForEach(one => record.Find(one.Key)?.Type ??= one.Type);
    }

    /// <summary>A start still sets the fields that the code names.</summary>
    private async Task DoWithoutRecordAsync(NoRecordException failure)
    {
        if (context.Wanted.Count == 0)
        {
            return;
        }

        context.Report.Warn("The application cannot keep a record of its declarations, so the options and schedules "
            + $"that you remove from its code stay in force. {failure.Message}");
        var pass = new DeclarationPass(context);
        if (context.Instance.Phase != Phase.Running)
        {
            await pass.RunWithoutRecordAsync(context.Wanted.FindAll(static one => one.Key.IsRoute));
        }

        if (context.Instance.Phase is Phase.Starting or Phase.Started && context.Report.Refusals.IsEmpty)
        {
            await pass.RunWithoutRecordAsync(context.Wanted.FindAll(static one => !one.Key.IsRoute));
        }
    }

    private Task ApplyAsync(List<WantedState> due) =>
        due.Count == 0 ? Task.CompletedTask : new DeclarationPass(context).RunAsync(due);

    private bool IsDue(WantedState wanted, DeclarationRecord record)
    {
        var codes = context.Codes;
        if (codes.IsOutranked(record, wanted.Key))
        {
            return false;
        }

        return record.Find(wanted.Key) is not { State: EntryState.Declared, Intended: null } entry
            || !codes.IsOwnSignature(record, entry.By)
            || (DeclarationPass.MayReset(context, record, wanted.Key) && FieldPlan.HasLeftovers(wanted, entry));
    }
}
