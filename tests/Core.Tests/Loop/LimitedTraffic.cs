using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Core.Tests.Node;
using TimeMachine.Core.Tests.Recovery;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Loop;

/// <summary>The jobs of a limited route in a <see cref="LoopCluster"/>, with their recipient or worker. Both limits are
/// checked at each arrival. A message or a sync takes 10 ms.</summary>
internal sealed class LimitedTraffic
{
    private const int VNodeCount = 3;
    private readonly Route _route;
    private readonly Dictionary<JobKey, MonoMs> _dueAt = [];
    private readonly List<MonoMs> _arrivals = [];
    private readonly List<(MonoMs EndsAt, Func<bool> TryEnd)> _running = [];
    private readonly Dictionary<int, ulong> _polls = [];
    private ulong _token = 1_000_000;
    private MonoMs _readyAt;

    public LimitedTraffic(int nodeCount, bool isPull, int concurrency, int rate)
    {
        Cluster = new LoopCluster(nodeCount, vnodeCount: VNodeCount) { IsRecipientSilent = true };
        var limited = NodeWorld.ARoute() with
        {
            Key = RouteKey.Of("shop", "limited"),
            Concurrency = concurrency,
            RatePerSecond = rate,
            TimeoutMs = 60_000,
        };
        _route = isPull ? limited with { WebhookUrl = "", LeaseMs = 60_000 } : limited;
        Assert.True(Cluster.Call(GroupId.System, new SystemCall(NodeWorld.Put(++_token) with { Route = _route })).IsOk);
        Cluster.Run(5_000);
    }

    public LoopCluster Cluster { get; }

    /// <summary>How long the recipient or the worker needs for a job that arrives now.</summary>
    public int JobMs { get; set; } = 50;

    /// <summary>The highest lateness so far. A job that was due while no node ran counts from the start.</summary>
    public long LatenessMs { get; private set; }

    public int ArrivedCount => _arrivals.Count;

    private MonoMs Now => Cluster.Now;

    /// <summary>Creates jobs in all vnodes. The first is due in a second.</summary>
    public void Create(int count, int gapMs)
    {
        for (var index = 0; index < count; index++)
        {
            var group = NodeWorld.VNode(index % VNodeCount);
            var create = Cluster.Request(JobRequestKind.Create, $"{++_token}") with
            {
                DelayMs = 1_000 + (index * gapMs),
                Content = new JobContent { Route = _route.Key },
            };
            _dueAt[create.Key] = Now + 1_000 + (index * gapMs);
            Cluster[Cluster.LeadersOf(group).Single()].Call(_token, group, create);
        }
    }

    /// <summary>Stops a node as its process does, and starts it again after a time.</summary>
    public void Restart(int node, int downMs, bool waitsForJobs = true)
    {
        var loop = Cluster[node];
        RunUntil(() => HandOver(loop) || !waitsForJobs);
        loop.Core.Trigger.IsStopping = true;
        RunUntil(() => loop.Core.Trigger is { ClaimCount: 0, HasOpenHere: false } || !waitsForJobs);
        RunUntil(() => PlannedStop.TryReturnShares(loop));
        RunUntil(() => PlannedStop.TryCoverLog(loop));
        _polls.Remove(node);
        var disk = Cluster.Kill(node);
        Run(downMs);
        Cluster.Start(node, disk);
        _readyAt = Cluster.Running.Count == 1 ? MonoMs.Never : _readyAt;
        RunUntil(() => Cluster.IsComplete);
        _readyAt = MonoMs.Min(_readyAt, Now);
    }

    public void Finish() => RunUntil(() => _dueAt.Count == 0);

    public void Run(int milliseconds)
    {
        var end = Now + milliseconds;
        RunUntil(() => Now >= end);
    }

    private static bool HandOver(NodeLoop loop)
    {
        PlannedStop.BeginHandovers(loop);
        return PlannedStop.CountLeft(loop) == 0;
    }

    private void RunUntil(Func<bool> isOver) => Cluster.RunUntil(() =>
    {
        _running.RemoveAll(job => job.EndsAt <= Now && job.TryEnd());
        foreach (var (node, process) in Cluster.Running)
        {
            TakeWebhooks(process);
            Pull(node, process.Loop);
        }

        return isOver();
    });

    private void TakeWebhooks(LoopProcess process)
    {
        while (process.Written.TryDequeue(out var request))
        {
            var (group, claim) = (request.Group, request.Claim);
            OnArrived(request.Key, () =>
            {
                process.Loop.Core.Trigger.OnAttemptEnded(group, claim, AttemptResult.Done(200, JobMs), Now);
                return true;
            });
        }
    }

    private void Pull(int node, NodeLoop loop)
    {
        if (_polls.TryGetValue(node, out var token) && Cluster.Answers.Remove(token, out var answer))
        {
            _polls.Remove(node);
            foreach (var job in (answer.Body as PulledJobs)?.Jobs ?? [])
            {
                OnArrived(job.Key, Reporter(job));
            }
        }

        if (_route.IsPull && _polls.TryAdd(node, ++_token))
        {
            loop.Core.Pull(_token, new PollRequest(_route.Key, 100, 2_000), Now, loop.Output);
        }
    }

    /// <summary>Returns a step that reports a job as done, until a leader has accepted that.</summary>
    private Func<bool> Reporter(PulledJob job)
    {
        var tokens = new List<ulong>();
        return () =>
        {
            foreach (var leader in Cluster.LeadersOf(job.Group))
            {
                tokens.Add(++_token);
                var end = new EndLease { Key = job.Key, Lease = job.Lease, Result = WorkResult.Done };
                Cluster[leader].Call(_token, job.Group, end);
            }

            return tokens.Exists(token => Cluster.Answers.TryGetValue(token, out var answer) && answer.IsOk);
        };
    }

    private void OnArrived(JobKey key, Func<bool> tryEnd)
    {
        if (_dueAt.Remove(key, out var dueAt) && _readyAt != MonoMs.Never)
        {
            LatenessMs = Math.Max(LatenessMs, Now - (dueAt > _readyAt ? dueAt : _readyAt));
        }

        _arrivals.Add(Now);
        _running.Add((Now + JobMs, tryEnd));
        var openCount = _running.Count(job => job.EndsAt > Now);
        var secondCount = _arrivals.Count(at => Now - at < 1_000);
        Assert.True(_route.Concurrency == 0 || openCount <= _route.Concurrency, $"{openCount} jobs run at once");
        Assert.True(_route.RatePerSecond == 0 || secondCount <= _route.RatePerSecond, $"{secondCount} in a second");
    }
}
