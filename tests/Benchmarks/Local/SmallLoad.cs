using TimeMachine.Benchmarks.Schedulers;
using TimeMachine.Chaos;

namespace TimeMachine.Benchmarks.Local;

/// <summary>Ten jobs a second for one product. Each is created by a request, and is due about a second later.</summary>
/// <param name="FirstMs">The time of the first request.</param>
/// <param name="First">The number of the first job.</param>
internal sealed record SmallLoad(LocalProduct Product, RunClock Clock, long FirstMs, long First, int Seconds)
{
    public const int PerSecond = 10;
    public const int GapMs = 1_000 / PerSecond;

    /// <summary>Jobs are due between two creates, which would otherwise delay them.</summary>
    private const int DelayMs = 1_000 + (GapMs / 2);

    /// <summary>Each of Hangfire's two polls can take 15 s, and its storage can wait 90 s for a lock.</summary>
    private const int PatienceMs = 150_000;

    /// <summary>Creates the jobs, and waits until they have run.</summary>
    public async Task RunAsync()
    {
        var jobs = JobsOf(fromSecond: 0, Seconds);
        for (var index = 0; index < jobs.Count; index++)
        {
            var createMs = FirstMs + (index * GapMs);
            await Clock.WaitAsync(createMs);
            await Product.Process.CreateAsync(First + index, createMs + DelayMs);
        }

        if (Product.HasScheduler)
        {
            await Clock.WaitAsync(() => jobs.MissingCount == 0, PatienceMs);
            Product.Result.ExpectNone(jobs.MissingCount, "jobs are missing");
            Product.Result.ExpectNone(Product.IsOurs ? jobs.EarlyCount : 0, "jobs were early");
        }
    }

    /// <summary>Adds the lateness of a part of the jobs.</summary>
    public void AddLateness(int fromSecond, int seconds)
    {
        var jobs = JobsOf(fromSecond, seconds);
        Product.Result.AddUnbounded(Rows.Lateness(PerSecond, 50), jobs.LatenessMsAt(50));
        Product.Result.AddUnbounded(Rows.Lateness(PerSecond, 99), jobs.LatenessMsAt(99));
        Product.Result.Add(Rows.Early(PerSecond), 100.0 * jobs.EarlyCount / jobs.Count);
    }

    private DueSeries JobsOf(int fromSecond, int seconds) => new(
        First + (PerSecond * fromSecond),
        PerSecond * seconds,
        FirstMs + DelayMs + (1_000L * fromSecond),
        GapMs,
        Product.Process.StartsUs);
}
