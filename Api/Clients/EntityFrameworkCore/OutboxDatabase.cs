using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>The outbox of one tenant, or the one that a context has without a tenant.</summary>
internal sealed class OutboxDatabase(IServiceScopeFactory scopes, ContextSource source)
{
    private readonly Channel<bool> _wakes = Channel.CreateBounded<bool>(1);

    /// <summary>The sentence with which a failure is reported.</summary>
    public required string FailureText { get; init; }

    /// <summary>All databases of this type of context.</summary>
    public required IOutboxDatabases Group { get; init; }

    /// <summary>Null for the database without a tenant.</summary>
    public string? Tenant { get; init; }

    /// <summary>Where the relay has last looked for entries; null before its first look.</summary>
    public OutboxAddress? Address { get; private set; }

    /// <summary>Whether the application no longer lists the tenant.</summary>
    public bool IsRemoved { get; set; }

    /// <summary>Ends the current or the next <see cref="PauseAsync"/>.</summary>
    public void Wake() => _wakes.Writer.TryWrite(true);

    /// <summary>Waits for a time, or until this process has committed an entry.</summary>
    public async Task PauseAsync(TimeSpan length, CancellationToken token)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(token);
        end.CancelAfter(length > TimeSpan.Zero ? length : TimeSpan.Zero);
        Task woken = _wakes.Reader.ReadAsync(end.Token).AsTask();
        await woken.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        token.ThrowIfCancellationRequested();
    }

    /// <summary>Runs one step with a new scope and context.</summary>
    public async Task<T> UseAsync<T>(Func<OutboxTable, Task<T>> step)
    {
        var scope = scopes.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            var (context, isOfScope) = source(scope.ServiceProvider);
            try
            {
                return await step(new OutboxTable(context)).ConfigureAwait(false);
            }
            finally
            {
                // A second disposal of a pooled context would end the lease of its next user.
                if (!isOfScope)
                {
                    await context.DisposeAsync().ConfigureAwait(false);
                }
            }
        }
    }

    /// <summary>Finds the <see cref="Address"/> if it is not known yet, without connecting.</summary>
    public Task LocateAsync() => UseAsync(table => Task.FromResult(Address ??= OutboxAddress.Of(table.Context)));

    /// <summary>It does not connect.</summary>
    public Task<bool> HasQueryFilterAsync() => UseAsync(static table => Task.FromResult(table.HasQueryFilter));

    public Task<bool> HasEntryAsync(long id, CancellationToken token) =>
        UseAsync(table => table.Entries.AnyAsync(entry => entry.Id == id, token));

    public Task<int> CountEntriesAsync(CancellationToken token) => UseAsync(table => table.Entries.CountAsync(token));

    /// <summary>Returns 0 if the table is empty.</summary>
    public Task<long> ReadLastIdAsync(CancellationToken token) => UseAsync(async table =>
    {
        var lastId = await table.Entries.MaxAsync(static entry => (long?)entry.Id, token).ConfigureAwait(false);

        // An interceptor may choose the database only when the connection is opened.
        Address = OutboxAddress.Of(table.Context);
        return lastId ?? 0;
    });

    /// <summary>Returns the time until the next waiting entry is ready; null if no entry waits.</summary>
    public Task<TimeSpan?> FindNextTryAsync(long nowMs, CancellationToken token) => UseAsync(async table =>
        await table.Entries.Where(entry => entry.NextTryAtMs > nowMs)
            .MinAsync(static entry => (long?)entry.NextTryAtMs, token).ConfigureAwait(false) is { } nextMs
            ? TimeSpan.FromMilliseconds(nextMs - nowMs)
            : (TimeSpan?)null);

    /// <summary>Returns the oldest entry that is ready and that no relay has ever taken, if there is one.</summary>
    public Task<(OutboxEntry? Entry, bool IsHidden)> FindUntakenAsync(CancellationToken token) =>
        UseAsync(table => FindUntakenAsync(table, token));

    private static async Task<(OutboxEntry? Entry, bool IsHidden)> FindUntakenAsync(
        OutboxTable table, CancellationToken token)
    {
        var all = table.Entries.IgnoreQueryFilters();
        var oldest = await all.Where(entry => entry.NextTryAtMs <= 0 && !all.Any(earlier =>
                earlier.JobId == entry.JobId && earlier.Collection == entry.Collection && earlier.Id < entry.Id))
            .OrderBy(static entry => entry.Id).FirstOrDefaultAsync(token).ConfigureAwait(false);
        if (oldest is null)
        {
            return (null, IsHidden: false);
        }

        // An entry that was sent between the queries must not count as hidden.
        var row = table.Entries.Where(entry => entry.Id == oldest.Id);
        var isHidden = !await row.AnyAsync(token).ConfigureAwait(false)
            && await row.IgnoreQueryFilters().AnyAsync(token).ConfigureAwait(false);
        return (oldest, isHidden);
    }
}

/// <summary>Returns a context, and whether the scope disposes of it.</summary>
internal delegate (DbContext Context, bool IsOfScope) ContextSource(IServiceProvider scope);
