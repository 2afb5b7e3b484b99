using System.Data.Common;
using TimeMachine.Silo.Configuration;

namespace TimeMachine.Silo.Sql;

/// <summary>Reads a cluster's content in the SQL database, and repairs it in one transaction.</summary>
internal sealed class SqlCluster(SqlDatabase database, string cluster, TimeProvider time)
{
    /// <summary>Reads the content without a lock; null if the schema is not complete.</summary>
    /// <exception cref="DbException">The database does not respond, or refuses the connection.</exception>
    public async Task<SqlContent?> TryReadAsync(CancellationToken cancellation)
    {
        await using var connection = database.CreatePooledConnection();
        await SqlDatabase.OpenAsync(connection, cancellation);
        try
        {
            return await SqlSchema.IsDueAsync(connection, transaction: null, cancellation)
                ? null
                : await new SqlRows(connection, transaction: null, cluster).ReadAsync(cancellation);
        }
        catch (DbException error) when (SqlDatabase.IsSchemaMissing(error))
        {
            return null;
        }
    }

    /// <summary>Checks what a start needs, and pooled reads do not show: the server accepts a new connection, and
    /// allows it to write. It changes no row. The schema must exist.</summary>
    /// <exception cref="DbException">The database does not respond, or refuses.</exception>
    public async Task CheckAccessAsync(CancellationToken cancellation)
    {
        // No connection to SQLite is pooled, and even a read must create files.
        if (database.FilePath is not null)
        {
            return;
        }

        await using var connection = database.CreateConnection();
        await SqlDatabase.OpenAsync(connection, cancellation);
        await SqlSchema.ExecuteAsync(
            connection, transaction: null, "UPDATE TimeMachineSecrets SET Value = Value WHERE false", cancellation);
    }

    /// <summary>Creates the schema if needed, reads the content, and writes the rows that <paramref name="decide"/>
    /// returns. Nodes do this one at a time. After a refusal the database is unchanged, its schema included.</summary>
    /// <returns>The content before the repair, and the repair. Null if nothing was written because of a concurrent
    /// change or a restore; the caller tries again.</returns>
    /// <exception cref="DbException">The database refuses a statement or does not respond.</exception>
    /// <exception cref="BadSettingsException">The database belongs to another application.</exception>
    public async Task<(SqlContent Found, SqlRepair Repair)?> TryRepairAsync(
        Func<SqlContent, SqlRepair> decide, CancellationToken cancellation)
    {
        await using var connection = database.CreateConnection();
        await using var transaction = await SqlSchema.BeginAsync(connection, cancellation);
        var lacksSchema = await new SqlSchema(database).CreateAsync(connection, transaction, cancellation);
        await SqlSchema.ExecuteAsync(connection, transaction, SqlSecrets.Create, cancellation);
        if (!await SqlOwnership.HasKeysAsync(connection, transaction, cancellation))
        {
            return null;
        }

        var rows = new SqlRows(connection, transaction, cluster);
        var found = await rows.ReadAsync(cancellation) with { LacksSchema = lacksSchema };
        var repair = decide(found);
        if (repair.Refusal is null)
        {
            if (!await rows.TryWriteAsync(repair, found, time.GetUtcNow().UtcDateTime, cancellation))
            {
                return null;
            }

            await transaction.CommitAsync(cancellation);
        }

        return (found, repair);
    }
}
