using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.Logging;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>Keeps a repeated transaction from saving a job twice if that job has no id of the caller.</summary>
/// <remarks>After a failed save or a rollback, the context still tracks its changes, and the next save stores them.
/// The entries must stay too, because the application may save again without scheduling again. So a leftover entry is
/// discarded only when the same job is scheduled again.</remarks>
internal sealed class UnnamedEntries(DbContext context)
{
    private readonly List<Unnamed> _current = [];
    private readonly List<Unnamed> _leftover = [];
    private object? _transaction;
    private (ExecutionStrategy? Strategy, int FailureCount) _try;

    /// <summary>Notes an entry that the context has begun to track, and discards the leftover that it repeats.
    /// </summary>
    public void Add(OutboxEntry entry, NewJobOptions options, ILogger log)
    {
        var transaction = Commits.FindTransaction(context);
        var strategy = ExecutionStrategy.Current;
        var failureCount = strategy is null ? 0 : FailuresOf(strategy).Count;
        var isRepeated = strategy == _try.Strategy && failureCount != _try.FailureCount;
        if (isRepeated || (_transaction is not null && !_transaction.Equals(transaction)))
        {
            EndTry();
        }

        _transaction = transaction;
        _try = (strategy, failureCount);
        var added = new Unnamed(entry, options, IsInStrategy: strategy is not null);
        _current.Add(added);
        if (FindRepeatedBy(added) is { } repeated)
        {
            context.Entry(repeated.Entry).State = EntityState.Detached;
            _leftover.Remove(repeated);
        }
        else if (_leftover.Exists(old => old.Entry.Collection == entry.Collection && IsUnsaved(old.Entry)))
        {
            OutboxLog.MayBeDoubled(log, entry.Collection, entry.JobId);
        }
    }

    /// <summary>Called when a save has failed, or a transaction has ended.</summary>
    public void EndTry()
    {
        _leftover.AddRange(_current);
        _current.Clear();
        ForgetSaved();
    }

    public void ForgetSaved()
    {
        _current.RemoveAll(one => !IsUnsaved(one.Entry));
        _leftover.RemoveAll(one => !IsUnsaved(one.Entry));
    }

    private static bool IsSameJob(OutboxEntry first, OutboxEntry second) =>
        (first.Collection, first.Route, first.Meta, first.Tags, JobLane.KeyOf(first.JobId))
        == (second.Collection, second.Route, second.Meta, second.Tags, JobLane.KeyOf(second.JobId));

    /// <summary>An execution strategy runs the same code again, which may compute its time from the clock.</summary>
    private Unnamed? FindRepeatedBy(Unnamed added)
    {
        var similar = _leftover.FindAll(old =>
            IsSameJob(old.Entry, added.Entry) && old.Options.After == added.Options.After);
        return similar.Find(old => old.Options.At == added.Options.At)
            ?? similar.Find(old => old.IsInStrategy && added.IsInStrategy);
    }

    /// <summary>Reads a protected property. Nothing else shows a try that has failed outside a transaction.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_ExceptionsEncountered")]
    private static extern List<Exception> FailuresOf(ExecutionStrategy strategy);

    private bool IsUnsaved(OutboxEntry entry) => context.Entry(entry).State == EntityState.Added;

    private sealed record Unnamed(OutboxEntry Entry, NewJobOptions Options, bool IsInStrategy);
}
