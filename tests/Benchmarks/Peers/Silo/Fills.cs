using Npgsql;
using Orleans.Timers;
using TimeMachine.BenchmarkApplication;
using TimeMachine.Client;
using TimeMachine.Orleans;

namespace TimeMachine.BenchmarkSilo;

/// <summary>Stores many deadlines in the form that their grains would write, without activating these.</summary>
internal static class Fills
{
    public const string Service = "auctions";
    private const int BatchJobs = 2_000;
    private const int BatchCallers = 4;
    private const int ReminderCallers = 512;

    public static Task StoreJobsAsync(IJobScheduler scheduler, Auctions auctions) => Parallel.ForEachAsync(
        Enumerable.Range(0, auctions.Count).Select(index => JobAt(auctions, index)).Chunk(BatchJobs),
        new ParallelOptions { MaxDegreeOfParallelism = BatchCallers },
        async (batch, token) => await scheduler.ScheduleManyAsync(batch, token));

    public static Task StoreRemindersAsync(IReminderRegistry registry, Auctions auctions) => auctions.CallAsync(
        index => registry.RegisterOrUpdateReminder(
            auctions.IdAt(index),
            ReminderAuction.Name,
            auctions.DueAt(index) - DateTimeOffset.UtcNow,
            ReminderAuction.DeadlinePeriod),
        ReminderCallers,
        TimeSpan.MaxValue);

    public static async Task CopyRowsAsync(string sql, Auctions auctions)
    {
        await using var connection = new NpgsqlConnection($"{sql};Command Timeout=300");
        await connection.OpenAsync();
        await using var rows = await connection.BeginBinaryImportAsync("COPY OrleansRemindersTable FROM STDIN BINARY");
        for (var index = 0; index < auctions.Count; index++)
        {
            var grain = auctions.IdAt(index);
            await rows.WriteRowAsync(
                CancellationToken.None,
                Service,
                $"{grain}",
                ReminderAuction.Name,
                auctions.DueAt(index),
                (long)Pace.DeadlinePeriodMs,
                (int)grain.GetUniformHashCode(),
                0);
        }

        await rows.CompleteAsync();
        await new Database(sql).TidyAsync();
    }

    /// <summary>The id is the one that <c>SetJobAsync</c> gives a deadline. The reads fail if it differs.</summary>
    private static NewJob<GrainJob<Close>> JobAt(Auctions auctions, int index)
    {
        var grain = auctions.IdAt(index);
        var due = auctions.DueAt(index);
        return new(grain.JobFor(new Close(due)), due, $"grain:{Service}:{grain.Type}:{grain.Key}:");
    }
}
