using Microsoft.Extensions.Logging;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>Finds out whether the entries of a database are also those of another tenant, or of none.</summary>
internal sealed class SharedTables(OutboxDatabase database, ILogger log)
{
    /// <summary>Returns whether the relay reads the same entries under another tenant's name, or without one.</summary>
    /// <exception cref="InvalidOperationException">A query filter shows the entries of tenants to the database without
    /// a tenant. They are left to the relays of their tenants.</exception>
    public async Task<bool> IsSharedAsync(CancellationToken token)
    {
        if (!database.Group.SeparatesIds)
        {
            return false;
        }

        var others = await FindOthersInTableAsync(token).ConfigureAwait(false);
        if (others.Count == 0 || !await database.HasQueryFilterAsync().ConfigureAwait(false))
        {
            return others.Count > 0;
        }

        // A filter that does not depend on the tenant shows that for any other one.
        var tenants = others.Where(static other => other.Tenant is not null);
        foreach (var other in database.Tenant is null ? tenants : tenants.Take(1))
        {
            var lastId = await other.ReadLastIdAsync(token).ConfigureAwait(false);
            if (lastId > 0 && await database.HasEntryAsync(lastId, token).ConfigureAwait(false))
            {
                return database.Tenant is not null ? true : throw new InvalidOperationException(
                    $"The query filter also shows the entries of '{other.Tenant}' to a context without a tenant. "
                    + "Change the filter, or turn IncludesDefault off.");
            }
        }

        return false;
    }

    private async Task<List<OutboxDatabase>> FindOthersInTableAsync(CancellationToken token)
    {
        if (!database.Group.HasList)
        {
            await database.Group.ListAsync(token).ConfigureAwait(false);
        }

        foreach (var other in database.Group.All.Where(static other => other.Address is null))
        {
            try
            {
                await other.LocateAsync().ConfigureAwait(false);
            }
            catch (Exception error) when (error is not OutOfMemoryException)
            {
                // The flush of that database meets the same failure, and reports it as an error.
                OutboxLog.CheckFailed(log, error);
            }
        }

        return [.. database.Group.All.Where(one => one.Tenant != database.Tenant && one.Address == database.Address)];
    }
}
