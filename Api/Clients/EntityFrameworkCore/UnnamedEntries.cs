using System.Transactions;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.Logging;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>Keeps a repeated transaction from saving a job twice if that job has no id of the caller.</summary>
/// <remarks>After a failed save or a rollback, the context still tracks its changes, and the next save stores them.
/// The entries must stay too, because the application may save again without scheduling again. So a leftover entry is
/// discarded only when the same job is scheduled again.</remarks>
internal sealed class UnnamedEntries(DbContext context)
{
    private readonly List<(OutboxEntry Entry, NewJobOptions Options)> _current = [];
    private readonly List<(OutboxEntry Entry, NewJobOptions Options)> _leftover = [];
    private object? _transaction;

    /// <summary>Notes an entry that the context has begun to track, and discards the leftover that it repeats.
    /// </summary>
    public void Add(OutboxEntry entry, NewJobOptions options, ILogger log)
    {
        var transaction = FindTransaction();
        if (_transaction is not null && !_transaction.Equals(transaction))
        {
            EndTry();
        }

        _transaction = transaction;
        _current.Add((entry, options));
        var index = _leftover.FindIndex(old => IsSameJob(old.Entry, entry) && IsSameTime(old.Options, options));
        if (index >= 0)
        {
            context.Entry(_leftover[index].Entry).State = EntityState.Detached;
            _leftover.RemoveAt(index);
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
    private static bool IsSameTime(NewJobOptions first, NewJobOptions second) =>
        first.After == second.After && (first.At == second.At || ExecutionStrategy.Current is not null);

    private object? FindTransaction()
    {
        try
        {
            return context.Database.CurrentTransaction ?? (object?)Transaction.Current;
        }
        catch (InvalidOperationException)
        {
            // The ambient scope is complete, but not disposed of yet.
            return null;
        }
    }

    private bool IsUnsaved(OutboxEntry entry) => context.Entry(entry).State == EntityState.Added;
}
