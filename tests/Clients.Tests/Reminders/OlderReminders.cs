using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace TimeMachine.Clients.Tests.Reminders;

/// <summary>Writes and reads reminders as a silo of release 0.2.0 does.</summary>
internal sealed class OlderReminders(TimeMachineTestServer server)
{
    /// <summary>The first tick comes after one period.</summary>
    public Task RegisterAsync(string key, string name, TimeSpan period)
    {
        var first = server.Time.GetUtcNow() + period;
        return SchedulesOf(key).PutAsync(new ScheduleSpec
        {
            Id = HashOf(name),
            Route = "reminders",
            Meta = JsonSerializer.Serialize(new Meta($"bell/{key}", name, first, period), JsonSerializerOptions.Web),
            Every = period,
            StartAt = first,
            Overlap = OverlapPolicy.Wait,
            KeepLast = 1,
            ExpireAfter = period,
        });
    }

    public async Task<Meta?> FindAsync(string key, string name) =>
        await SchedulesOf(key).GetAsync(HashOf(name)) is { } schedule ? Parse(schedule.Meta) : null;

    public Task PauseAsync(string key, string name) => SchedulesOf(key).PauseAsync(HashOf(name));

    private static Meta Parse(string json) => JsonSerializer.Deserialize<Meta>(json, JsonSerializerOptions.Web)!;

    private static string HashOf(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 16);

    private SchedulesClient SchedulesOf(string key) => server.Client.Schedules($"reminders-{HashOf($"bell/{key}")}");

    internal sealed record Meta(string Grain, string Name, DateTimeOffset First, TimeSpan Period);
}
