using Npgsql;

namespace TimeMachine.ReminderSilo;

/// <summary>A grain with one reminder.</summary>
public interface ISubscription : IGrainWithStringKey
{
    public Task RegisterAsync(TimeSpan due, TimeSpan period);

    public Task UnregisterAsync();
}

/// <summary>Records each of its ticks in the table <c>Ticks</c>.</summary>
public sealed class Subscription(NpgsqlDataSource database) : Grain, ISubscription, IRemindable
{
    private const string Name = "renew";

    public Task RegisterAsync(TimeSpan due, TimeSpan period) => this.RegisterOrUpdateReminder(Name, due, period);

    public async Task UnregisterAsync()
    {
        if (await this.GetReminder(Name) is { } reminder)
        {
            await this.UnregisterReminder(reminder);
        }
    }

    public async Task ReceiveReminder(string reminderName, TickStatus status)
    {
        await using var insert = database.CreateCommand("INSERT INTO Ticks VALUES (@grain, @first, @sent, @nominal)");
        insert.Parameters.AddWithValue("grain", $"{this.GetGrainId()}");
        insert.Parameters.AddWithValue("first", DateTime.SpecifyKind(status.FirstTickTime, DateTimeKind.Utc));
        insert.Parameters.AddWithValue("sent", status.CurrentTickTime);
        insert.Parameters.AddWithValue("nominal", RequestContext.Get(NominalTimes.Key) ?? DBNull.Value);
        await insert.ExecuteNonQueryAsync();
    }
}
