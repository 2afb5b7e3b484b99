namespace TimeMachine.Grains.Hosting;

internal static class PeriodicTimerExtensions
{
    /// <summary>Sets the period only if it differs. Setting it restarts the timer, so late ticks would add up.
    /// </summary>
    public static void UsePeriod(this PeriodicTimer timer, TimeSpan period)
    {
        if (timer.Period != period)
        {
            timer.Period = period;
        }
    }
}
