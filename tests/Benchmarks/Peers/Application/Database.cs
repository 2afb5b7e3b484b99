using Npgsql;

namespace TimeMachine.BenchmarkApplication;

/// <summary>The PostgreSQL database of a product.</summary>
internal sealed class Database(string address)
{
    /// <summary>Prepares statements, saves the reset of pooled connections, and allows a connection for each caller
    /// and worker.</summary>
    public string ConnectionString => $"{address};Max Auto Prepare=200;No Reset On Close=true;Maximum Pool Size=150";

    public static string VersionOf<T>() => typeof(T).Assembly.GetName().Version!.ToString(fieldCount: 3);

    /// <summary>Runs statements in one transaction, outside the product's pool.</summary>
    public async Task RunAsync(string sql)
    {
        await using var connection = new NpgsqlConnection($"{address};Pooling=false;Command Timeout=300");
        await connection.OpenAsync();
        await using var command = new NpgsqlCommand(sql, connection);
        await command.ExecuteNonQueryAsync();
    }

    /// <summary>Does the maintenance that would otherwise run during a measurement.</summary>
    public async Task TidyAsync()
    {
        // For a truncated queue, the planner would choose scans, which become slow when the queue grows.
        await RunAsync("VACUUM (ANALYZE, TRUNCATE false)");
        await RunAsync("CHECKPOINT");
    }
}
