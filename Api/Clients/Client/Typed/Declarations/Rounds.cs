using Microsoft.Extensions.Logging;

namespace TimeMachine.Client;

/// <summary>Keeps the declarations of a started application in force. Only one round may run at a time.</summary>
internal sealed class Rounds(DeclarationContext context, ILogger log)
{
    public static readonly TimeSpan UsualPause = TimeSpan.FromSeconds(30);

    /// <summary>During a deployment, the end of the other code should be noticed soon.</summary>
    private static readonly TimeSpan OverlapPause = TimeSpan.FromSeconds(5);

    /// <summary>Without a record, there is nothing to keep in force.</summary>
    private static readonly TimeSpan NoRecordPause = TimeSpan.FromMinutes(5);

    private readonly Removals _removals = new(context, log);
    private bool _isFirst = true;

    /// <summary>The time from one round to the next.</summary>
    public TimeSpan Pause { get; private set; } = UsualPause;

    /// <returns>False if the record cannot be kept.</returns>
    public async Task<bool> TryRunAsync(TimeSpan pause, CancellationToken token)
    {
        try
        {
            await RunAsync(pause, token).ConfigureAwait(false);
            return true;
        }
        catch (NoRecordException failure)
        {
            context.WarnOfNoRecord(failure);

            // A listed instance must beat again as soon as it can, or the others take it for gone.
            Pause = context.HasJoined ? Pause : NoRecordPause;
            return false;
        }
    }

    private static List<string> FindFormerRoutes(DeclarationRecord record) =>
    [
        .. record.Entries.Keys.Select(static path => new DeclaredKey(path))
            .Where(key => key.IsRoute && !record.IsDeclaredByRunningCode(key)).Select(static key => key.Id),
    ];

    private async Task RunAsync(TimeSpan pause, CancellationToken token)
    {
        var record = await context.Store.ReadAsync(token).ConfigureAwait(false);
        if (!context.Store.Exists && context.Wanted.Count == 0)
        {
            Pause = NoRecordPause;
            return;
        }

        context.Presence.Observe(record, pause);

        // An instance does not beat during its start, so after a long one the others have taken it for gone.
        Action<DeclarationRecord> show = _isFirst ? context.Presence.Join : context.Presence.Renew;
        if (await context.Store.UpdateAsync(show, token).ConfigureAwait(false) is not { } renewed)
        {
            return;
        }

        _isFirst = false;
        context.HasJoined = true;
        context.FormerRoutes = FindFormerRoutes(renewed);
        Pause = renewed is { Codes.Count: > 1, IsShared: false } ? OverlapPause : UsualPause;
        var due = context.Wanted.FindAll(one => IsDue(one, renewed));
        var waiting = due.FindAll(new Predecessors(context, renewed).AreAwaitedBy);
        await ApplyAsync([.. due.Except(waiting)], token).ConfigureAwait(false);
        await _removals.RunAsync(renewed, token).ConfigureAwait(false);
        await ApplyAsync(waiting, token).ConfigureAwait(false);
    }

    private Task ApplyAsync(List<WantedState> due, CancellationToken token) =>
        due.Count == 0 ? Task.CompletedTask : new DeclarationPass(context, hasStarted: true).RunAsync(due, token);

    private bool IsDue(WantedState wanted, DeclarationRecord record)
    {
        var presence = context.Presence;
        if (presence.IsOutranked(record, wanted.Key))
        {
            return false;
        }

        return record.Find(wanted.Key) is not { State: EntryState.Declared, Intended: null } entry
            || !presence.IsOwnSignature(record, entry.By)
            || (!record.IsShared && presence.IsOnlyOneToDeclare(record, wanted.Key)
                && FieldPlan.HasLeftovers(wanted, entry));
    }
}
