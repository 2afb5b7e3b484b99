using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Simulation.Clocks;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Lateness;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Recipients;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Months;

/// <summary>The client and the recipient of jobs that are due months after their creation. Checks that none arrives
/// early, and that each is still listed as delivered at the end.</summary>
internal sealed class DistantJobs
{
    private const int JobCount = 120;

    /// <summary>The jobs share this many trigger times, because the nodes must be awake at each.</summary>
    private const int TimeCount = 30;

    private const long DelayUsMin = 60 * MonthsSetup.DayUs;
    private const long DelayUsMax = MonthsSetup.SpanUs - (2 * MonthsSetup.DayUs);
    private static readonly Counter Arrived = Counter.Total("jobs that arrived after months");
    private static readonly Route Hook = WebhookKinds.Hook("distant");
    private readonly SimRun _run;
    private readonly MonthsClient _client;
    private readonly List<Job> _jobs = [];

    public DistantJobs(SimRun run, MonthsClient client)
    {
        var draws = run.World.Draws.Workload;
        _run = run;
        _client = client;
        var timesMs = Enumerable.Range(0, TimeCount)
            .Select(_ => draws.Between(DelayUsMin, DelayUsMax) / 1_000).ToList();
        for (var i = 0; i < JobCount; i++)
        {
            _jobs.Add(new Job(JobKey.Of(Hook.Key.Database, "distant", $"job-{i}"), draws.Pick(timesMs) * 1_000));
        }
    }

    /// <summary>The true time of the first job that has not arrived; <see cref="long.MaxValue"/> if all have.</summary>
    public long NextDueUs => _jobs.Min(static job => job.HasArrived ? long.MaxValue : job.DueUs);

    private World World => _run.World;

    public void CreateRoute() => _client.Submit(new PutRoute { Route = Hook });

    public void CreateAll() => _jobs.ForEach(Create);

    public void ReadAll() => _jobs.ForEach(Read);

    public RecipientPlan Receive(SendInfo send)
    {
        var job = _jobs.Single(job => job.Key.ToString() == send.Key);
        var earlyUs = job.DueUs - World.NowUs;
        if (earlyUs > _run.Swarm.GoodClockErrorMs * 1_000)
        {
            World.Violate("early", $"{job.Key} arrives {earlyUs} us before its time");
        }

        World.Count(Arrived, job.HasArrived ? 0 : 1);
        job.HasArrived = true;
        return new RecipientPlan { AfterMs = 1, Saw = SenderSaw.Status, Status = 200, IsRead = true };
    }

    private void Create(Job job)
    {
        World.Count(NodeCounters.Jobs);
        var request = new JobRequest
        {
            Kind = JobRequestKind.Create,
            Key = job.Key,
            RequestId = _client.NextId(),
            TriggerTime = new UnixMs(SimClock.EpochMs + (job.DueUs / 1_000)),
            Content = new JobContent { Route = Hook.Key, Meta = new byte[100] },
        };
        _client.Submit(request, _client.MustSucceed($"the job {job.Key}"));
    }

    private void Read(Job job) => _client.Submit(new GetJob { Key = job.Key }, answer =>
    {
        if (!answer.IsOk || answer.State != JobState.Delivered)
        {
            World.Violate("not-retained", $"{job.Key} has arrived, but a read returns {answer.Code} {answer.State}");
        }
    });

    private sealed record Job(JobKey Key, long DueUs)
    {
        public bool HasArrived { get; set; }
    }
}
