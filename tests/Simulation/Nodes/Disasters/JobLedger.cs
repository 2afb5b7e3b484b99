using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Routing;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Simulation.Clocks;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Runner;
using TimeMachine.Simulation.Workers;

namespace TimeMachine.Simulation.Nodes;

/// <summary>A client that creates jobs which are due after the run, and finally reads each acknowledged one. A job may
/// be missing only if the report of a recovery has announced it.</summary>
internal sealed class JobLedger : ISimProcess
{
    private const int ReadsMax = 32;
    private const long DayMs = 86_400_000;
    private static readonly Counter Announced = Counter.Total("jobs lost as a recovery announced");
    private readonly SimRun _run;
    private readonly SimHost _host;
    private readonly SimRouter _router;
    private readonly Dictionary<ulong, Job> _open = [];
    private readonly Queue<Job> _unread = [];
    private readonly HashSet<(GroupId, CommandNumber)> _versions = [];
    private readonly Dictionary<GroupId, (long LostUs, UnixMs KeptUntil)> _losses = [];
    private readonly Dictionary<GroupId, long> _writtenUs = [];
    private ulong _sequence;
    private long _nextUs;
    private bool _hasRoute;

    public JobLedger(SimRun run, ClusterPlan plan)
    {
        (_run, _router) = (run, new SimRouter(run, plan, run.World.Draws.Workload.Next()));
        _host = run.AddOutsider(NodeSetup.FirstClient, this);
    }

    /// <summary>Whether the client reads its jobs, and creates no more.</summary>
    public bool IsReading { get; set; }

    /// <summary>Whether the client creates no jobs for now.</summary>
    public bool IsPaused { get; set; }

    public bool HasReadAll => _unread.Count + _open.Count == 0;

    private World World => _run.World;

    /// <summary>Returns whether every vnode has acknowledged a job that was requested after a time.</summary>
    public bool HasWrittenSince(long us) => _writtenUs.Values.Count(at => at > us) == _run.Swarm.VNodeCount;

    /// <summary>Notes a confirmed report. A later attempt must keep what an earlier one has promised.</summary>
    public void AllowLoss(GroupId group, UnixMs keptUntil, long lostUs)
    {
        if (keptUntil >= _losses.GetValueOrDefault(group).KeptUntil)
        {
            _losses[group] = (lostUs, keptUntil);
        }
    }

    public void Start(in ProcessStart start) => Step();

    public void OnMessage(in SimMessage message)
    {
        _router.OnMessage(_host, message);
        Step();
    }

    public void OnTimer()
    {
        if (World.NowUs >= _nextUs)
        {
            _nextUs = World.NowUs + World.Draws.Workload.Between(10_000, 500_000);
            Act();
        }

        Step();
    }

    private void Act()
    {
        var (route, id) = (WorkPlan.Routes[0], RequestId.Drawn(World.Seed, ++_sequence));
        if (!_hasRoute)
        {
            var put = new PutRoute { Route = route, RequestId = id };
            _router.Submit(_host, GroupId.System, new SystemCall(put), _sequence);
        }
        else if (!IsReading && !IsPaused)
        {
            var key = JobKey.Of(WorkPlan.Database, "ledger", $"job-{_sequence}");
            var group = GroupId.Of(ShardMap.VNodeOf(key, _run.Swarm.VNodeCount));
            Submit(new Job(key, group, World.NowUs), new JobRequest
            {
                Kind = JobRequestKind.Create,
                Key = key,
                RequestId = id,
                TriggerTime = new UnixMs(SimClock.EpochMs + DayMs),
                Content = new JobContent { Route = route.Key, Meta = new[] { (byte)Work.Quick } },
            });
        }

        while (IsReading && _open.Count < ReadsMax && _unread.TryDequeue(out var job))
        {
            Submit(job, new GetJob { Key = job.Key });
        }
    }

    private void Submit(Job job, KeyedCall call)
    {
        _open.Add(++_sequence, job);
        _router.Submit(_host, call, _sequence);
    }

    private void Step()
    {
        foreach (var result in _router.Advance(_host))
        {
            if (!_open.Remove(result.Token, out var job))
            {
                _hasRoute |= result.Answer.IsOk;
            }
            else if (job.Version != CommandNumber.None)
            {
                OnRead(job, result.Answer);
            }
            else if (result.Answer.IsOk)
            {
                OnCreated(job with { Version = result.Answer.Version, AcknowledgedAt = _host.Clock.Wall });
            }
        }

        _router.SetTimer(_host, _nextUs);
    }

    private void OnCreated(Job job)
    {
        World.Count(NodeCounters.Jobs);
        _unread.Enqueue(job);
        _writtenUs[job.Group] = job.RequestedUs;
        if (!_versions.Add((job.Group, job.Version)))
        {
            World.Violate("version-reused", $"{job} has the version of an earlier job");
        }
    }

    private void OnRead(Job job, in JobAnswer answer)
    {
        if (!answer.IsOk && answer.Code != ErrorCode.JobNotFound)
        {
            _unread.Enqueue(job);
        }
        else if (!answer.IsOk || answer.Version != job.Version)
        {
            OnMissing(job);
        }
    }

    private void OnMissing(Job job)
    {
        if (!_losses.TryGetValue(job.Group, out var loss) || job.RequestedUs > loss.LostUs)
        {
            World.Violate("ledger-job-lost", $"{job} is missing, although no lost majority had it");
        }
        else if (job.AcknowledgedAt < loss.KeptUntil)
        {
            World.Violate("loss-not-reported", $"{job} is missing, but the report keeps all until {loss.KeptUntil}");
        }
        else
        {
            World.Count(Announced);
        }
    }

    private sealed record Job(
        JobKey Key, GroupId Group, long RequestedUs, CommandNumber Version = default, UnixMs AcknowledgedAt = default);
}
