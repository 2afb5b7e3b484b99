namespace TimeMachine.Api.Endpoints.Routes;

/// <summary>Predicts when a route gives up on a job whose attempts all fail at once. It follows Core's backoff, which
/// draws each pause evenly from 1 ms to a limit that doubles.</summary>
/// <param name="Attempts">The typical number of attempts.</param>
/// <param name="AfterMs">The typical time from the first attempt to the last.</param>
/// <param name="LowMs">With <paramref name="HighMs"/>, the range of that time for at least 9 of 10 jobs.</param>
/// <param name="HighMs">The end of that range.</param>
/// <param name="EndsByCount">Whether at least 9 of 10 jobs use all their attempts.</param>
internal readonly record struct RetryForecast(int Attempts, long AfterMs, long LowMs, long HighMs, bool EndsByCount)
{
    /// <summary>More than 90 % of the sums of evenly drawn pauses are this close to their mean.</summary>
    private const double Deviations = 1.7;

    public static RetryForecast Of(Grains.Interfaces.Route route)
    {
        var attemptsMax = route.Mode == Delivery.AtMostOnce ? 1 : route.AttemptsMax;
        var attempts = 1;
        var typicalMs = 0.0;
        var sum = default(PauseSum);
        while (sum.Count + 1 < attemptsMax && sum.LowMs < route.RetryForMs)
        {
            var limitMs = sum.Count == 0 ? route.BackoffInitialMs : 2 * sum.LastLimitMs;
            sum = sum.With(Math.Min(limitMs, route.BackoffMaxMs));
            if (typicalMs < route.RetryForMs)
            {
                attempts++;
                typicalMs = sum.MeanMs;
            }
        }

        // The first failure after retry_for_ms is the last one, so a job outlives that time by at most one pause.
        var lowMs = Math.Min(sum.LowMs, route.RetryForMs);
        var highMs = Math.Min(sum.HighMs, route.RetryForMs + sum.LastLimitMs);
        var endsByCount = attempts == attemptsMax && (attempts <= 2 || sum.HighMs < route.RetryForMs);
        return new(attempts, (long)typicalMs, (long)Math.Floor(lowMs), (long)Math.Ceiling(highMs), endsByCount);
    }

    private readonly record struct PauseSum(int Count, long LastLimitMs, double MeanMs, double Variance)
    {
        public double LowMs => MeanMs - (Deviations * Math.Sqrt(Variance));

        public double HighMs => MeanMs + (Deviations * Math.Sqrt(Variance));

        public PauseSum With(long limitMs) =>
            new(Count + 1, limitMs, MeanMs + ((1 + limitMs) / 2.0), Variance + (((limitMs * limitMs) - 1) / 12.0));
    }
}
