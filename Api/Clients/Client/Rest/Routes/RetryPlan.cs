namespace TimeMachine.Client;

/// <summary>A number of retries and the time that they take, as in "ten times over four hours".</summary>
/// <remarks>The number is exact. The time is an average, because the cluster draws each pause at random.
/// <see cref="StoredRoute.GivesUp"/> has its range.</remarks>
public sealed record RetryPlan
{
    private const int CountMax = 999;
    private const int DoublingsMax = 10;

    /// <summary>A shorter first pause would make the rounding to whole milliseconds noticeable.</summary>
    private const long InitialMsMin = 100;
    private const long BackoffMsMax = TimeSpan.MillisecondsPerDay;

    /// <summary>A route tries a job for at most 30 days, which must cover twice this time and the reserve.</summary>
    private static readonly TimeSpan OverMax = TimeSpan.FromDays(13);

    /// <summary>The time that run times and outages may add. It is a route's default for all its retries.</summary>
    private static readonly TimeSpan Reserve = TimeSpan.FromDays(3);

    /// <summary>Creates a plan.</summary>
    /// <param name="count">The number of attempts after the first one: 0 to 999.</param>
    /// <param name="over">The average sum of the pauses: 1 ms to 12 hours for each retry, and at most 13 days.</param>
    /// <exception cref="ArgumentException">A value is out of its range.</exception>
    public RetryPlan(int count, TimeSpan over)
    {
        if (count is < 0 or > CountMax)
        {
            throw new ArgumentException($"The number of retries must be 0 to {CountMax}.");
        }

        var longest = TimeSpan.FromMilliseconds(count * BackoffMsMax / 2);
        if (count > 0 && (over < TimeSpan.FromMilliseconds(count) || over > longest || over > OverMax))
        {
            throw new ArgumentException("The retries must take 1 ms to 12 hours each, and at most 13 days together.");
        }

        Count = count;
        Over = count == 0 ? TimeSpan.Zero : over;
    }

    /// <summary>A job is dead after its first failure.</summary>
    public static RetryPlan None { get; } = new(0, TimeSpan.Zero);

    /// <summary>The number of attempts after the first one.</summary>
    public int Count { get; }

    /// <summary>The average sum of the pauses between the attempts.</summary>
    public TimeSpan Over { get; }

    internal RouteSpec ApplyTo(RouteSpec route)
    {
        if (Count == 0)
        {
            return route with { AttemptsMax = 1 };
        }

        var doublings = ChooseDoublings();
        var initialMs = InitialMsOf(doublings);
        return route with
        {
            AttemptsMax = Count + 1,
            BackoffInitial = TimeSpan.FromMilliseconds(initialMs),
            BackoffMax = TimeSpan.FromMilliseconds(initialMs << doublings),
            RetryFor = (2 * Over) + Reserve,
        };
    }

    /// <summary>Only the first half of the pauses grows. If all did, the last one would decide the sum alone, and the
    /// sum would vary more.</summary>
    private int ChooseDoublings()
    {
        var doublings = Math.Min(Count / 2, DoublingsMax);
        while (doublings > 0 && !Fits(doublings))
        {
            doublings--;
        }

        return doublings;
    }

    private bool Fits(int doublings) =>
        InitialMsOf(doublings) is >= InitialMsMin and var initialMs && initialMs << doublings <= BackoffMsMax;

    /// <summary>A pause lasts from 1 ms to its limit, so its average is half of their sum.</summary>
    private long InitialMsOf(int doublings)
    {
        var multiples = Enumerable.Range(0, Count).Sum(retry => 1L << Math.Min(retry, doublings));
        return (long)Math.Round(((2 * Over.TotalMilliseconds) - Count) / multiples);
    }
}
