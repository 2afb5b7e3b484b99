namespace TimeMachine.BenchmarkSilo;

/// <summary>The operations that only reminders have.</summary>
public interface IReminderAuction : IAuction
{
    /// <summary>Fails unless the grain has exactly one reminder.</summary>
    public Task ListAsync();

    /// <summary>Registers a reminder that keeps ticking until it is cancelled.</summary>
    public Task RepeatAsync(DateTimeOffset first);
}

/// <summary>Keeps its deadline as a reminder of any provider, and removes it at its first tick.</summary>
[GrainType(Type)]
public sealed class ReminderAuction : Grain, IReminderAuction, IRemindable
{
    public const string Type = "reminder-auction";
    public const string Name = "deadline";
    public static readonly TimeSpan DeadlinePeriod = TimeSpan.FromMilliseconds(Pace.DeadlinePeriodMs);
    public static readonly TimeSpan TickPeriod = TimeSpan.FromMilliseconds(Pace.TickPeriodMs);

    /// <summary>A tick that is this close before a period's start counts as early, and not as late.</summary>
    private static readonly TimeSpan EarlyMax = TimeSpan.FromMilliseconds(100);

    /// <summary>A stall can delay a registration beyond its time, and Orleans refuses a time in the past.</summary>
    private static readonly TimeSpan WaitMin = TimeSpan.FromMilliseconds(100);

    public Task PingAsync() => Task.CompletedTask;

    public Task SetAsync(DateTimeOffset due) => RegisterAsync(due, DeadlinePeriod);

    public Task RepeatAsync(DateTimeOffset first) => RegisterAsync(first, TickPeriod);

    public async Task ReadAsync() =>
        _ = await this.GetReminder(Name) ?? throw new KeyNotFoundException($"{GrainContext} has no reminder.");

    public async Task ListAsync() => _ = (await this.GetReminders()).Single();

    public async Task CancelAsync()
    {
        if (await this.GetReminder(Name) is { } reminder)
        {
            await this.UnregisterReminder(reminder);
        }
    }

    public async Task ReceiveReminder(string reminderName, TickStatus status)
    {
        var sinceFirst = DateTime.UtcNow - status.FirstTickTime;
        if (status.Period == TickPeriod)
        {
            var periodCount = (int)((sinceFirst + EarlyMax) / TickPeriod);
            Arrivals.Report(this, sinceFirst - (periodCount * TickPeriod), periodCount);
            return;
        }

        Arrivals.Report(this, sinceFirst);
        await CancelAsync();
    }

    private Task<IGrainReminder> RegisterAsync(DateTimeOffset first, TimeSpan period)
    {
        var wait = first - DateTimeOffset.UtcNow;
        return this.RegisterOrUpdateReminder(Name, wait > WaitMin ? wait : WaitMin, period);
    }
}
