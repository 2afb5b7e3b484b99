using Microsoft.Extensions.Time.Testing;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Reminders;

public sealed class ReminderOutageTests : TwoSiloTests
{
    [Fact]
    public async Task A_node_that_freezes_between_two_requests_fails_the_call_after_15_seconds()
    {
        var clock = new FakeTimeProvider();
        await StartAsync(silo => silo.UseTimeMachineReminders().Services.PostConfigure<TimeMachineOptions>(options =>
            (options.RetryClock, options.RetryFor, options.TryTimeout) = (clock, 10 * Second, 5 * Second)));
        var never = new TaskCompletionSource();
        Requests.Before = request =>
        {
            if (!request.RequestUri!.AbsolutePath.EndsWith("/backfill", StringComparison.Ordinal))
            {
                return Task.CompletedTask;
            }

            clock.Advance(15 * Second);
            return never.Task;
        };

        var failure = await Assert.ThrowsAsync<TimeMachineException>(
            () => Shop.Registry.RegisterOrUpdateReminder(BellService.IdOf("a"), "x", TimeSpan.Zero, Hour));

        Assert.Contains("within 15 s", failure.Message, StringComparison.Ordinal);
        Assert.True(failure.Error.MayHaveTakenEffect);
    }
}
