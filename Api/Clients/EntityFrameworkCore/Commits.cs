using System.Data.Common;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Transactions;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>Reports when a context's save has been committed.</summary>
/// <remarks>An interceptor cannot be added to an existing context, so this listens to EF Core's diagnostic events. A
/// commit that bypasses EF Core and <c>TransactionScope</c> is not reported.</remarks>
internal sealed class Commits : IObserver<KeyValuePair<string, object?>>
{
    private static readonly ConditionalWeakTable<DiagnosticListener, Lazy<IDisposable>> Subscriptions = [];
    private static readonly ConditionalWeakTable<DbTransaction, Action> Waiting = [];

    /// <summary>Runs an action after the commit of the save that has just ended. It may also run without a commit.
    /// </summary>
    public static void After(DbContext context, Action action)
    {
        var current = FindTransaction(context);
        if (current is IInfrastructure<DbTransaction> transaction)
        {
            Subscribe(context);
            Waiting.AddOrUpdate(transaction.Instance, action);
        }
        else if (current is Transaction ambient)
        {
            ambient.TransactionCompleted += (_, _) => action();
        }
        else
        {
            action();
        }
    }

    /// <summary>Returns the context's own transaction, or else the ambient one; null for none.</summary>
    public static object? FindTransaction(DbContext context)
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

    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (value is { Value: TransactionEndEventData end } && Waiting.Remove(end.Transaction, out var action))
        {
            action();
        }
    }

    public void OnError(Exception error)
    {
    }

    public void OnCompleted()
    {
    }

    private static void Subscribe(DbContext context)
    {
        if (context.GetService<DiagnosticSource>() is DiagnosticListener events)
        {
            _ = Subscriptions.GetValue(events, static source => new(() => source.Subscribe(
                new Commits(), static name => name == RelationalEventId.TransactionCommitted.Name))).Value;
        }
    }
}
