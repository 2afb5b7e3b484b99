using Microsoft.Data.Sqlite;
using TimeMachine.Client;

namespace Shop;

// An earlier version was Credit(string User, int Cents).
public record Credit([FormerName("User")] string Customer, int Cents, string Reason = "refund");

/// <summary>Adds each credit once, however often its job runs. Each job needs its own open connection.</summary>
public class Credits(SqliteConnection db)
{
    public async Task HandleAsync(Credit job, AttemptContext context, CancellationToken cancellationToken)
    {
        await using var transaction = await db.BeginTransactionAsync(cancellationToken);
        if (await ExecuteAsync("INSERT INTO handled VALUES (?1) ON CONFLICT DO NOTHING", context.WebhookId) == 1)
        {
            await ExecuteAsync("UPDATE accounts SET cents = cents + ?1 WHERE id = ?2", job.Cents, job.Customer);
        }

        await transaction.CommitAsync(cancellationToken);
    }

    /// <returns>The number of changed rows.</returns>
    private async Task<int> ExecuteAsync(string sql, params object[] values)
    {
        await using var command = db.CreateCommand();
        command.CommandText = sql;
        command.Parameters.AddRange(values.Select((value, index) => new SqliteParameter($"?{index + 1}", value)));
        return await command.ExecuteNonQueryAsync();
    }
}
