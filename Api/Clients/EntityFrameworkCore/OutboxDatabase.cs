using Microsoft.Extensions.DependencyInjection;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>The outbox of one tenant, or the one that a context has without a tenant.</summary>
internal sealed class OutboxDatabase(IServiceScopeFactory scopes, ContextSource source)
{
    /// <summary>The sentence with which a failure is reported.</summary>
    public required string FailureText { get; init; }

    /// <summary>Null for the database without a tenant.</summary>
    public string? Tenant { get; init; }

    /// <summary>Where the relay has last looked for entries; null before its first look.</summary>
    public OutboxAddress? Address { get; set; }

    /// <summary>Whether the application no longer lists the tenant.</summary>
    public bool IsRemoved { get; set; }

    public OutboxTable Open() => new(scopes, source);

    /// <summary>Finds the <see cref="Address"/> if it is not known yet, without connecting.</summary>
    public void Locate()
    {
        using var table = Open();
        Address ??= OutboxAddress.Of(table.Context);
    }

    /// <summary>Returns whether the model may hide entries from the relay. It does not connect.</summary>
    public bool HasQueryFilter()
    {
        using var table = Open();
        return table.Model.FindEntityType(typeof(OutboxEntry))?.GetDeclaredQueryFilters().Count > 0;
    }

    public async Task<int> CountEntriesAsync(CancellationToken token)
    {
        using var table = Open();
        return await table.Entries.CountAsync(token).ConfigureAwait(false);
    }

    /// <summary>Returns the oldest entry that is ready and that no relay has ever taken, if there is one.</summary>
    public async Task<(OutboxEntry? Entry, bool IsHidden)> FindUntakenAsync(CancellationToken token)
    {
        using var table = Open();
        var oldest = await OutboxSender.SelectReady(table.Entries.IgnoreQueryFilters(), nowMs: 0)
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
