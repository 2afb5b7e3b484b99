using System.Data.Common;
using System.Security.Cryptography;
using TimeMachine.Silo.Links;

namespace TimeMachine.Silo.Sql;

/// <summary>Random secrets that all nodes of a cluster share. The first node that needs one creates it. The schema must
/// exist.</summary>
internal sealed class SqlSecrets(SqlDatabase database)
{
    public const string Create = """
        CREATE TABLE IF NOT EXISTS TimeMachineSecrets
            (Cluster varchar(64) NOT NULL, Name varchar(64) NOT NULL, Value varchar(64) NOT NULL,
            PRIMARY KEY (Cluster, Name))
        """;

    private const string Read = "SELECT Value FROM TimeMachineSecrets WHERE Cluster = @cluster AND Name = @name";
    private const string Insert =
        "INSERT INTO TimeMachineSecrets (Cluster, Name, Value) VALUES (@cluster, @name, @value)";

    /// <summary>Returns a secret; null if the cluster has none with this name.</summary>
    /// <exception cref="DbException">The database refuses, does not respond, or has no table of secrets.</exception>
    public async Task<byte[]?> ReadAsync(string cluster, string name, CancellationToken cancellation)
    {
        await using var connection = database.CreateConnection();
        await SqlDatabase.OpenAsync(connection, cancellation);
        await using var read = SqlCommands.Create(
            connection, transaction: null, Read, ("cluster", cluster), ("name", name));
        return await read.ExecuteScalarAsync(cancellation) is string found ? Convert.FromBase64String(found) : null;
    }

    /// <summary>Creates the table of secrets if it does not exist.</summary>
    public async Task EnsureTableAsync(CancellationToken cancellation)
    {
        await using var connection = database.CreateConnection();
        await SqlDatabase.OpenAsync(connection, cancellation);
        await using var transaction = await SqlDatabase.BeginExclusiveAsync(connection, cancellation);
        await SqlSchema.ExecuteAsync(connection, transaction, Create, cancellation);
        await transaction.CommitAsync(cancellation);
    }

    /// <summary>Returns a secret, and creates it if it does not exist.</summary>
    /// <exception cref="DbException">The database refuses a statement or does not respond.</exception>
    public async Task<byte[]> ReadOrMakeAsync(string cluster, string name, CancellationToken cancellation)
    {
        await using var connection = database.CreateConnection();
        await SqlDatabase.OpenAsync(connection, cancellation);
        await using var transaction = await SqlDatabase.BeginExclusiveAsync(connection, cancellation);
        await SqlSchema.ExecuteAsync(connection, transaction, Create, cancellation);
        await using var read = SqlCommands.Create(connection, transaction, Read, ("cluster", cluster), ("name", name));
        if (await read.ExecuteScalarAsync(cancellation) is string found)
        {
            return Convert.FromBase64String(found);
        }

        var made = RandomNumberGenerator.GetBytes(ClusterSecret.SecretBytes);
        await using var insert = SqlCommands.Create(
            connection, transaction, Insert,
            ("cluster", cluster), ("name", name), ("value", Convert.ToBase64String(made)));
        await insert.ExecuteNonQueryAsync(cancellation);
        await transaction.CommitAsync(cancellation);
        return made;
    }
}
