using Microsoft.Extensions.Time.Testing;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Reminders;

public sealed class ReminderOutageTests : TwoSiloTests
{
    [Fact]
    public async Task A_node_that_freezes_between_two_requests_fails_the_call_after_20_seconds()
    {
        var clock = new FakeTimeProvider();
        await StartAsync(silo => silo.UseTimeMachineReminders().Services.PostConfigure<TimeMachineOptions>(options =>
            (options.RetryClock, options.RetryFor, options.TryTimeout) = (clock, 10 * Second, 10 * Second)));
        var never = new TaskCompletionSource();
        Requests.Before = request =>
        {
            if (!request.RequestUri!.AbsolutePath.EndsWith("/backfill", StringComparison.Ordinal))
            {
                return Task.CompletedTask;
            }

            clock.Advance(20 * Second);
            return never.Task;
        };

        var failure = await Assert.ThrowsAsync<TimeMachineException>(
            () => Shop.Bell("a").SetAsync("x", TimeSpan.Zero, Hour));

        Assert.Contains("within 20 s", failure.Message, StringComparison.Ordinal);
        Assert.True(failure.Error.MayHaveTakenEffect);
    }
}
