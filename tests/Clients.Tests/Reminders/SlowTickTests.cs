using System.Text.Json;
using Orleans.Serialization;

namespace TimeMachine.Clients.Tests.Reminders;

/// <summary>Ticks that wait or run for longer than their period.</summary>
public sealed class SlowTickTests : TwoSiloTests
{
    [Fact]
    public async Task A_tick_that_waits_for_longer_than_its_period_still_arrives()
    {
        await StartAsync();
        await Shop.Bell("a").SetAsync("x", Hour, Hour);
        await Server.Client.Routes().PauseAsync("reminders");
        await Server.AdvanceAsync(2.5 * Hour);

        await Server.Client.Routes().ResumeAsync("reminders");
        await Server.AdvanceAsync(Second);

        Assert.Equal(["a: x", "a: x"], Shop.Ticks.Texts);
        Assert.Empty(Log);
    }

    [Fact]
    public async Task After_a_tick_of_three_periods_the_latest_one_follows_and_the_skipped_ones_are_logged()
    {
        await StartAsync();
        await Shop.Bell("a").SetAsync("x", Second, Second);
        Shop.Ticks.During = () =>
        {
            Server.Time.Advance(Shop.Ticks.Count == 1 ? 3.5 * Second : TimeSpan.Zero);
            return Task.CompletedTask;
        };

        await Server.AdvanceAsync(Second);
        await Server.AdvanceAsync(Second / 10);

        Assert.Equal(2, Shop.Ticks.Count);
        Assert.Equal(2, (await Schedules.GetAsync("bell:a:x"))!.SkippedCount);
        Assert.StartsWith(
            "The reminder 'x' of bell/a skips 2 of its ticks, because an earlier tick",
            Assert.Single(Log),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task After_all_silos_were_down_one_tick_runs_and_the_others_are_logged()
    {
        await StartAsync();
        await Shop.Bell("a").SetAsync("x", Hour, Hour);
        await Server.Client.Routes().PauseAsync("reminders");
        await StopAsync();
        await Server.AdvanceAsync(4.5 * Hour);

        await StartAsync();
        await Server.Client.Routes().ResumeAsync("reminders");
        await Server.AdvanceAsync(Second);

        Assert.Equal(["a: x"], Shop.Ticks.Texts);
        Assert.StartsWith(
            "The reminder 'x' of bell/a skips 3 of its ticks, because no silo",
            Assert.Single(Log),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_reminder_of_0_5_0_logs_its_expired_tick_and_then_loses_no_more()
    {
        await StartAsync();
        await RegisterAsRelease05Async();

        foreach (var expectedCount in (int[])[1, 3])
        {
            await Server.Client.Routes().PauseAsync("reminders");
            await Server.AdvanceAsync(2.1 * Hour);
            await Server.Client.Routes().ResumeAsync("reminders");
            await Server.AdvanceAsync(Second);
            Assert.Equal(expectedCount, Shop.Ticks.Count);
        }

        Assert.StartsWith(
            "A tick of the reminder 'x' of bell/a has expired", Assert.Single(Log), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_reminder_of_0_5_0_ticks_although_the_node_refuses_to_convert_it()
    {
        await StartAsync();
        await RegisterAsRelease05Async();
        Requests.Before = static request => request.Method == HttpMethod.Patch
            ? throw new HttpRequestException("unreachable")
            : Task.CompletedTask;

        await Server.AdvanceAsync(Hour);

        Assert.Equal(["a: x"], Shop.Ticks.Texts);
        Assert.Contains("can still expire", Assert.Single(Log), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_handle_that_0_5_0_stored_removes_its_converted_reminder()
    {
        await StartAsync();
        await RegisterAsRelease05Async();
        await Server.AdvanceAsync(Hour);
        var stored = Convert.FromHexString(
            "3001730809472974696D656D616368696E652E72656D696E646572400378E8"
            + "400D62656C6C2F61412B313839333435393630303030302B33363030303030E0");

        await Shop.Bell("a").ClearAsync(
            Shop.Services.GetRequiredService<Serializer>().Deserialize<IGrainReminder>(stored)!);

        Assert.Equal(["a: x"], Shop.Ticks.Texts);
        Assert.Empty(await Shop.Bell("a").ListAsync());
    }

    private Task<Schedule> RegisterAsRelease05Async()
    {
        var first = Server.Time.GetUtcNow() + Hour;
        var reminder = new { grain = "bell/a", name = "x", first, period = Hour, service = "shop" };
        return Schedules.PutAsync(new ScheduleSpec
        {
            Id = "bell:a:x",
            Route = "reminders",
            Meta = JsonSerializer.Serialize(new { reminder }),
            Every = Hour,
            StartAt = first,
            Overlap = OverlapPolicy.Wait,
            KeepLast = 1,
            ExpireAfter = Hour,
        });
    }
}
