namespace TimeMachine.Chaos.Workers;

/// <summary>The jobs of the run <c>fleet</c>. Each language has its own route and collection, so no other language can
/// make up for it. The first part of a job's id is its kind.</summary>
internal sealed class FleetLoad(ChaosCluster cluster, string gates, int seed)
{
    private const int JobsPerSecond = 5;
    private const int HangSeconds = 60;
    private const string Healthy = "healthy";
    private const string Hopeless = "hopeless";
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);
    private readonly Random _random = new(seed);
    private int _secondCount;
    private int _jobCount;

    public async Task PutRoutesAsync()
    {
        var spec = RouteSpec.ForWorkers with
        {
            Timeout = Timeout,
            BackoffMax = TimeSpan.FromSeconds(5),
            KeepDelivered = true,
        };
        foreach (var route in Fleet.Routes)
        {
            await cluster.Client.Routes(RunJobs.Database).PutAsync(route, spec);
        }
    }

    /// <summary>Creates the jobs of one second. Each minute, one job begins to hang, and the one before it may end.
    /// </summary>
    public Task CreateAsync(int second)
    {
        var jobs = Enumerable.Range(0, JobsPerSecond).Select(_ => Draw()).ToList();
        if (second % HangSeconds == 0)
        {
            Open(second - HangSeconds);
            jobs.Add(("hanging", $"hang:gate{second}"));
        }

        _secondCount++;
        _jobCount += jobs.Count;
        return Task.WhenAll(Fleet.Routes.Select(route => JobsOf(route).CreateManyAsync(SpecsOf(route))));

        IEnumerable<JobSpec> SpecsOf(string route) => jobs.Select((job, index) => new JobSpec
        {
            Id = $"{job.Kind}-{route}-{second}-{index}",
            Route = route,
            Delay = TimeSpan.Zero,
            Meta = $"\"{job.Steps}\"",
        });
    }

    /// <summary>Lets all jobs end, and checks their states.</summary>
    public async Task JudgeAsync(Report report)
    {
        Open((_secondCount - 1) / HangSeconds * HangSeconds);
        using var limit = new CancellationTokenSource(RunClock.PatienceMs);
        foreach (var route in Fleet.Routes)
        {
            List<Job> jobs;
            do
            {
                await Task.Delay(TimeSpan.FromSeconds(2));
                jobs = await JobsOf(route).ListAsync().ToListAsync();
            }
            while (!jobs.TrueForAll(IsRight) && !limit.IsCancellationRequested);

            report.Say($"{route}: {Describe(jobs)}");
            report.Require(jobs.Count == _jobCount, $"{route} has {jobs.Count} of {_jobCount} jobs");
            report.Require(jobs.Where(job => !IsRight(job)).Take(5).Select(job => $"{job.Id} is {job.State}"));
        }
    }

    private static bool IsOfKind(Job job, string kind) => job.Id.StartsWith(kind, StringComparison.Ordinal);

    private static bool IsRight(Job job) => job.State == (IsOfKind(job, Hopeless) ? JobState.Dead : JobState.Succeeded);

    private static string Describe(List<Job> jobs)
    {
        var healthy = jobs.FindAll(static job => IsOfKind(job, Healthy));
        var others = jobs.FindAll(static job => !IsOfKind(job, Healthy));
        var seconds = healthy.Where(IsRight)
            .Select(static job => (job.FinishedAt!.Value - job.TriggerTime).TotalSeconds)
            .DefaultIfEmpty().Order().ToList();
        var errors = healthy.SelectMany(static job => job.Attempts ?? []).Select(static attempt => attempt.Error)
            .OfType<string>().CountBy(static error => error).Select(static error => $"{error.Value} {error.Key}");
        return $"{healthy.Count(IsRight):N0} of {healthy.Count:N0} healthy jobs are delivered, after "
            + $"{seconds[seconds.Count / 2]:N1} s in the median and {seconds[^1]:N1} s at most. "
            + $"Their unfinished attempts: {string.Join(", ", errors.DefaultIfEmpty("none"))}. "
            + $"{others.Count(IsRight)} of {others.Count} others have ended as they should";
    }

    private (string Kind, string Steps) Draw() => _random.Next(100) switch
    {
        < 3 => ("failing", "once fail"),
        < 4 => ("odd", "once odd"),
        < 5 => (Hopeless, "never"),
        < 6 => ("postponed", "once progress:1 postpone"),
        < 9 => (Healthy, "progress:1 sleep:4 progress:2 sleep:4"),
        < 30 => (Healthy, "sleep:0.2"),
        _ => (Healthy, "pass"),
    };

    private JobsClient JobsOf(string route) => cluster.Client.Jobs(route, RunJobs.Database);

    private void Open(int second) => File.WriteAllText(Path.Combine(gates, $"gate{second}"), "");
}
