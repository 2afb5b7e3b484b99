using TimeMachine.Api.Hosting;
using TimeMachine.Silo.Sql;

namespace TimeMachine.Silo.Membership;

/// <summary>Repeats a join during which the clock has stepped forward, as it may just after a boot. Orleans measures
/// the time limits of a join by the machine's time of day, so it gives up at the first conflict or missed probe.
/// </summary>
internal static partial class SteppedJoin
{
    private static readonly TimeSpan StepMin = TimeSpan.FromSeconds(10);

    public static async Task<T> RunAsync<T>(Func<Task<T>> join, TimeProvider time, ILogger log)
    {
        while (true)
        {
            var clock = new SteadyClock(time);
            try
            {
                return await join();
            }
            catch (Exception error) when (clock.Step > StepMin
                && SqlErrors.Causes(error).Any(static cause => cause is OrleansException or TimeoutException))
            {
                LogRepeated(log, clock.Step);
            }
        }
    }

    [LoggerMessage(LogLevel.Warning, "The clock stepped forward by {Step} while the node joined. It joins again.")]
    private static partial void LogRepeated(ILogger log, TimeSpan step);
}
