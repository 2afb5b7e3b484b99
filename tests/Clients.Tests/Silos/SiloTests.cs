using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Silos;

public sealed class SiloTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public async Task A_job_activates_its_grain_and_a_failure_keeps_the_text_of_its_exception()
    {
        await using var silo = await AlarmSilo.StartAsync();
        var jobs = silo.Services.GetRequiredService<IJobScheduler>();
        await silo.Alarm("a").SnoozeAndSleepAsync(Hour);
        await jobs.ScheduleAsync(silo.Alarm("b/é").JobFor(new Snooze("other")), 2 * Hour);
        await jobs.ScheduleAsync(silo.Alarm("c").JobFor(new Snooze("cancelled")), Hour, "c");
        await jobs.ScheduleAsync(silo.Alarm("d").JobFor(new Snooze("broken")), 3 * Hour, "d");
        Assert.Equal(CancelOutcome.Won, await jobs.CancelAsync<GrainJob<Snooze>>("c"));

        await silo.Server.AdvanceAsync(3 * Hour);

        Assert.Equal(["a: own", "b/é: other", "d: broken"], silo.Rings.Select(ring => ring.Text));
        var failed = (await silo.Server.Client.Jobs("snoozes").GetAsync("d"))!;
        Assert.Equal((JobState.Retrying, "The bell is broken."), (failed.State, failed.Attempts![0].Message));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Both_providers_register_replace_list_remove_and_ring_reminders(bool isOurs)
    {
        await using var silo = await AlarmSilo.StartAsync(isOurs);
        var (alarm, began) = (silo.Alarm("a"), silo.Server.Time.GetUtcNow().UtcDateTime);
        await alarm.SetAsync("wake {up}", 100 * Hour, Hour);
        await alarm.SetAsync("wake {up}", Hour / 60, Hour / 30);
        await alarm.SetAsync("gone", Hour / 60, Hour);
        await silo.Alarm("b").SetAsync("foreign", 9_000 * Hour, Hour);
        Assert.Equal(["gone", "wake {up}"], await alarm.ListAsync());
        await Assert.ThrowsAnyAsync<ArgumentException>(() => alarm.SetAsync("past", -Hour, Hour));
        await alarm.ClearAsync("gone");

        // Orleans sets its timers in the background, so it may miss a step of the clock.
        while (silo.Rings.Count < 2)
        {
            await silo.Server.AdvanceAsync(Hour / 600);
            Assert.Equal(["wake {up}"], await alarm.ListAsync());
        }

        Assert.All(silo.Rings, ring => Assert.Equal(
            ("a: wake {up}", began.AddMinutes(1), Hour / 30),
            (ring.Text, ring.Status.FirstTickTime, ring.Status.Period)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task With_both_providers_a_reminder_outlives_its_failed_ticks(bool isOurs)
    {
        await using var silo = await AlarmSilo.StartAsync(isOurs);
        var (alarm, began) = (silo.Alarm("a"), silo.Server.Time.GetUtcNow().UtcDateTime);
        await alarm.SetAsync("broken", TimeSpan.Zero, Hour / 60);

        while (silo.Rings.DistinctBy(ring => ring.Status.CurrentTickTime.Minute).Count() < 3)
        {
            await silo.Server.AdvanceAsync(Hour / 600);
            Assert.Equal(["broken"], await alarm.ListAsync());
            Assert.True(silo.Server.Time.GetUtcNow() < began.AddDays(7), "The reminder has stopped.");
        }

        await alarm.ClearAsync("broken");
        Assert.Empty(await alarm.ListAsync());
        Assert.All(silo.Rings, ring => Assert.Equal(("a: broken", began), (ring.Text, ring.Status.FirstTickTime)));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(5_000)]
    public async Task The_first_tick_comes_once_however_soon_it_is(int dueMs)
    {
        await using var silo = await AlarmSilo.StartAsync();
        var first = silo.Server.Time.GetUtcNow().UtcDateTime.AddMilliseconds(dueMs);

        await silo.Alarm("a").SetAsync("now", TimeSpan.FromMilliseconds(dueMs), Hour);
        await silo.Server.AdvanceAsync(1.5 * Hour);

        Assert.Equal([first, first + Hour], silo.Rings.Select(ring => ring.Status.CurrentTickTime));
    }

    [Fact]
    public async Task A_postponed_reminder_drops_the_tick_that_was_waiting()
    {
        await using var silo = await AlarmSilo.StartAsync();
        await silo.Alarm("a").SetAsync("watchdog", Hour, Hour);
        await silo.Server.Client.Routes().PauseAsync("reminders");
        await silo.Server.AdvanceAsync(1.1 * Hour);

        await silo.Alarm("a").SetAsync("watchdog", Hour, Hour);
        await silo.Server.Client.Routes().ResumeAsync("reminders");
        await silo.Server.AdvanceAsync(Hour / 2);

        Assert.Empty(silo.Rings);
    }

    [Fact]
    public async Task An_updated_reminder_does_not_wait_for_the_backoff_of_a_failed_tick()
    {
        await using var silo = await AlarmSilo.StartAsync();
        await silo.Alarm("a").SetAsync("broken", Hour, 24 * Hour);
        await silo.Server.AdvanceAsync(1.5 * Hour);

        await silo.Alarm("a").SetAsync("broken", TimeSpan.FromSeconds(1), Hour);

        // The job that replaces a failed one is created at its time, and not ahead of it.
        await silo.Server.AdvanceAsync(TimeSpan.FromSeconds(1.01));

        Assert.Equal(Hour, silo.Rings.Last().Status.Period);
    }

    [Fact]
    public async Task A_tick_that_keeps_failing_does_not_delay_the_next_one()
    {
        await using var silo = await AlarmSilo.StartAsync();
        await silo.Alarm("a").SetAsync("broken", Hour, Hour);
        await silo.Server.AdvanceAsync(2 * Hour);
        silo.Rings.Clear();

        await silo.Server.AdvanceAsync(TimeSpan.FromSeconds(1));

        Assert.NotEmpty(silo.Rings);
    }

    [Fact]
    public async Task The_latest_missed_tick_is_made_up_and_a_failed_one_is_repeated_until_it_is_removed()
    {
        await using var silo = await AlarmSilo.StartAsync();
        await silo.Alarm("a").SetAsync("broken", Hour, Hour);
        await silo.Server.Client.Routes().PauseAsync("reminders");
        await silo.Server.AdvanceAsync(3.5 * Hour);
        await silo.Server.Client.Routes().ResumeAsync("reminders");

        await silo.Server.AdvanceAsync(Hour / 60);
        var count = silo.Rings.Count;
        await silo.Alarm("a").ClearAsync("broken");
        await silo.Server.AdvanceAsync(2 * Hour);

        Assert.InRange(count, 2, 60);
        Assert.Equal(count, silo.Rings.Count);
    }
}
