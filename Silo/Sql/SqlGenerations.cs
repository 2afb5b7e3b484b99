using System.Globalization;

namespace TimeMachine.Silo.Sql;

/// <summary>Gives each process of a cluster a higher generation than all before it.</summary>
/// <remarks>Orleans ends a silo if its address has had a higher generation, and would take the number from the clock.
/// The last one is stored apart from the members, because running nodes remember members whose rows are gone.</remarks>
internal sealed class SqlGenerations(SqlDatabase database, string cluster)
{
    /// <summary>The name of the last generation in the table of secrets.</summary>
    private const string Name = "generation";

    /// <summary>A clock that is decades ahead must leave numbers for later starts.</summary>
    private const int OfClockMax = 2_000_000_000;

    private const string ReadHighest = """
        SELECT coalesce(max(Generation), 0) FROM
        (
            SELECT Generation FROM OrleansMembershipTable WHERE DeploymentId = @cluster
            UNION ALL SELECT CAST(Value AS integer) FROM TimeMachineSecrets WHERE Cluster = @cluster AND Name = @name
        ) AS generations
        """;

    private const string Write = """
        INSERT INTO TimeMachineSecrets (Cluster, Name, Value) VALUES (@cluster, @name, @value)
        ON CONFLICT (Cluster, Name) DO UPDATE SET Value = excluded.Value
        """;

    /// <summary>Returns the next generation. The schema must exist.</summary>
    /// <param name="ofClock">Orleans' own choice. It is preferred, because older releases use nothing else.</param>
    /// <param name="cancellation">Ends the wait for the database.</param>
    public async Task<int> TakeAsync(int ofClock, CancellationToken cancellation)
    {
        await using var connection = database.CreateConnection();
        await SqlDatabase.OpenAsync(connection, cancellation);
        await using var transaction = await SqlDatabase.BeginExclusiveAsync(connection, cancellation);
        await using var read = SqlCommands.Create(
            connection, transaction, ReadHighest, ("cluster", cluster), ("name", Name));
        var highest = Convert.ToInt32(await read.ExecuteScalarAsync(cancellation), CultureInfo.InvariantCulture);
        var next = Math.Max(highest + 1, Math.Min(ofClock, OfClockMax));
        var value = next.ToString(CultureInfo.InvariantCulture);
        await using var write = SqlCommands.Create(
            connection, transaction, Write, ("cluster", cluster), ("name", Name), ("value", value));
        await write.ExecuteNonQueryAsync(cancellation);
        await transaction.CommitAsync(cancellation);
        return next;
    }
}
