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
internal sealed class DistantJobs : ISimProcess
{
    private const int JobCount = 120;

    /// <summary>The jobs share this many trigger times, because the nodes must be awake at each.</summary>
    private const int TimeCount = 30;

    private const long DelayUsMin = 60 * MonthsSetup.DayUs;
    private const long DelayUsMax = MonthsSetup.SpanUs - (2 * MonthsSetup.DayUs);
    private static readonly Counter Arrived = Counter.Total("jobs that arrived after months");
    private static readonly Route Hook = WebhookKinds.Hook("distant");
    private readonly SimRun _run;
    private readonly SimHost _host;
    private readonly SimRouter _router;
    private readonly List<Job> _jobs = [];
    private readonly Dictionary<ulong, Action<JobAnswer>> _open = [];
    private ulong _sequence;

    public DistantJobs(SimRun run, ClusterPlan plan)
    {
        var draws = run.World.Draws.Workload;
        _run = run;
        _router = new SimRouter(run, plan, draws.Next());
        _host = run.AddOutsider(NodeSetup.FirstClient, this);
        var timesMs = Enumerable.Range(0, TimeCount)
            .Select(_ => draws.Between(DelayUsMin, DelayUsMax) / 1_000).ToList();
        for (var i = 0; i < JobCount; i++)
        {
            _jobs.Add(new Job(JobKey.Of(Hook.Key.Database, "distant", $"job-{i}"), draws.Pick(timesMs) * 1_000));
        }
    }

    /// <summary>Whether each request has its response.</summary>
    public bool IsIdle => _open.Count == 0;

    /// <summary>The true time of the first job that has not arrived; <see cref="long.MaxValue"/> if all have.</summary>
    public long NextDueUs => _jobs.Min(static job => job.HasArrived ? long.MaxValue : job.DueUs);

    private World World => _run.World;

    public void CreateRoute()
    {
        var put = new PutRoute { Route = Hook, RequestId = NextId() };
        _open.Add(_sequence, answer => CheckOk(answer, $"the route {Hook.Key}"));
        _router.Submit(_host, GroupId.System, new SystemCall(put), _sequence);
        Step();
    }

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

    public void Start(in ProcessStart start) => Step();

    public void OnTimer() => Step();

    public void OnMessage(in SimMessage message)
    {
        _router.OnMessage(_host, message);
        Step();
    }

    private void Create(Job job)
    {
        World.Count(NodeCounters.Jobs);
        var request = new JobRequest
        {
            Kind = JobRequestKind.Create,
            Key = job.Key,
            RequestId = NextId(),
            TriggerTime = new UnixMs(SimClock.EpochMs + (job.DueUs / 1_000)),
            Content = new JobContent { Route = Hook.Key, Meta = new byte[100] },
        };
        Submit(request, answer => CheckOk(answer, $"the job {job.Key}"));
    }

    private void Read(Job job) => Submit(new GetJob { Key = job.Key }, answer =>
    {
        if (!answer.IsOk || answer.State != JobState.Delivered)
        {
            World.Violate("not-retained", $"{job.Key} has arrived, but a read returns {answer.Code} {answer.State}");
        }
    });

    private void CheckOk(JobAnswer answer, string subject)
    {
        if (!answer.IsOk)
        {
            World.Violate("refused-in-calm", $"{subject} is refused with {answer.Code}");
        }
    }

    private RequestId NextId() => RequestId.Drawn(World.Seed, ++_sequence);

    private void Submit(KeyedCall call, Action<JobAnswer> then)
    {
        _open.Add(++_sequence, then);
        _router.Submit(_host, call, _sequence);
        Step();
    }

    private void Step()
    {
        foreach (var result in _router.Advance(_host))
        {
            _open.Remove(result.Token, out var then);
            then!(result.Answer);
        }

        _router.SetTimer(_host, long.MaxValue);
    }

    private sealed record Job(JobKey Key, long DueUs)
    {
        public bool HasArrived { get; set; }
    }
}
