using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Workers;

/// <summary>A worker of one pull route. While the faults last, it crashes, stalls, ignores responses, repeats its
/// reports and presents forged leases. It has no checker if the <see cref="LeaseChecker"/> does not follow its route.
/// </summary>
public sealed class SimWorker(SimRun run, ClusterPlan plan, LeaseChecker? checker, RouteKey route, Draws draws)
    : ISimProcess
{
    private const int SlotCount = 4;
    private const int WaitMs = 4_000;
    private const long AgainUs = 500_000;
    private readonly Draws _draws = draws;
    private readonly SimRouter _router = new(run, plan, draws.Next());
    private readonly List<RunningJob> _running = [];
    private readonly Dictionary<ulong, (RunningJob Job, LeaseCall Call, long SentUs)> _open = [];
    private ulong _sequence;
    private long _poll;
    private bool _isPolling;
    private long _pollUs;
    private int _node = 1;

    /// <summary>The worker's machine.</summary>
    public SimHost Host { get; set; } = null!;

    /// <summary>Whether the worker offers to extend each lease before it begins the job.</summary>
    public bool SendsReceipts { get; init; }

    private long NowUs => run.World.NowUs;

    /// <inheritdoc/>
    public void Start(in ProcessStart start) => OnTimer();

    /// <inheritdoc/>
    public void OnMessage(in SimMessage message)
    {
        if (message.Attachment is not PollAnswer pulled)
        {
            _router.OnMessage(Host, message);
        }
        else if (_isPolling && pulled.Call.Number == _poll && !Misbehaves(oneIn: 40))
        {
            Take(pulled.Answer);
        }

        OnTimer();
    }

    /// <inheritdoc/>
    public void OnTimer()
    {
        _running.FindAll(job => job.NextUs <= NowUs).ForEach(Continue);
        _router.Advance(Host).ForEach(result => OnResult(result.Token, result.Answer));
        var hasRoom = _running.Count < SlotCount;
        if (hasRoom && NowUs >= _pollUs)
        {
            Poll();
        }

        var nextUs = _running.Select(static job => job.NextUs).Append(hasRoom ? _pollUs : long.MaxValue).Min();
        _router.SetTimer(Host, nextUs);
    }

    private bool Misbehaves(int oneIn) => NowUs < run.Swarm.FaultsEndUs && _draws.Chance(1, oneIn);

    private void Poll()
    {
        _node = _isPolling || Misbehaves(oneIn: 20) ? 1 + _draws.Index(run.Swarm.NodeCount) : _node;
        (_isPolling, _pollUs) = (true, NowUs + (WaitMs * 1_000) + AgainUs);
        var request = new PollRequest(route, SlotCount - _running.Count, WaitMs) { SendsReceipts = SendsReceipts };
        var call = new PollCall(Host.Address, ++_poll, request);
        run.Network.Send(Host, _node, SimNode.CallLane, [], call);
    }

    private void Take(in JobAnswer answer)
    {
        if (answer.Body is not PulledJobs pulled)
        {
            _pollUs = NowUs + AgainUs;
            return;
        }

        (_isPolling, _pollUs) = (false, NowUs);
        foreach (var job in pulled.Jobs.Where(job => pulled.AwaitsReceipts || WorkOf(job) != Work.Deadly))
        {
            _router.OnLeader(job.Group, job.From);
            var endUs = NowUs + (1_000 * WorkOf(job) switch
            {
                Work.Lasting => _draws.Between(2_000, 15_000),
                Work.Endless => 3 * WorkPlan.TimeoutMs,
                _ => _draws.Between(0, 50),
            });
            var nextUs = pulled.AwaitsReceipts ? NowUs : Math.Min(endUs, NowUs + AgainUs);
            _running.Add(new RunningJob(job, endUs, pulled.AwaitsReceipts) { NextUs = nextUs });
        }

        if (Misbehaves(oneIn: 60))
        {
            _running.Clear();
        }
    }

    private static Work WorkOf(PulledJob job) => (Work)job.Content.Meta.Span[0];

    private void Continue(RunningJob running)
    {
        var job = running.Job;
        if (Misbehaves(oneIn: 25))
        {
            running.NextUs = NowUs + _draws.Between(1_000_000, 12_000_000);
            return;
        }

        if (Misbehaves(oneIn: 15))
        {
            var other = WorkPlan.Routes.First(known => known.Key != route).Key;
            var forged = _draws.Chance(1, 2)
                ? job.Lease with { Salt = ~job.Lease.Salt }
                : job.Lease with { Route = other };
            Submit(running, _draws.Chance(1, 2)
                ? new EndLease { Key = job.Key, Lease = forged, Result = WorkResult.Done }
                : new ExtendLease { Key = job.Key, Lease = forged });
        }

        running.NextUs = long.MaxValue;
        if (running.NeedsReceipt || NowUs < running.EndUs)
        {
            var leaseMs = _draws.Chance(1, 3) ? (int)_draws.Between(1_000, 9_000) : 0;
            var note = running.NextNote();
            Submit(running, new ExtendLease { Key = job.Key, Lease = job.Lease, LeaseMs = leaseMs, Note = note });
            return;
        }

        running.Result ??= DrawResult(running);
        checker?.Reported(job, running.Result.Value);
        Submit(running, new EndLease
        {
            Key = job.Key,
            Lease = job.Lease,
            Result = running.Result.Value,
            Details = running.HasDetails ? AttemptDetails.Of("worker", "Error", "at the handler") : null,
        });
    }

    private WorkResult DrawResult(RunningJob running)
    {
        if (running.HasDetails && Misbehaves(oneIn: 8))
        {
            return _draws.Chance(1, 2) ? WorkResult.Postpone : WorkResult.Decline;
        }

        return WorkOf(running.Job) == Work.Endless || Misbehaves(oneIn: 6) ? WorkResult.Retry
            : Misbehaves(oneIn: 15) ? WorkResult.Release
            : Misbehaves(oneIn: 30) ? WorkResult.Dead
            : WorkResult.Done;
    }

    private void Submit(RunningJob job, LeaseCall call)
    {
        _open.Add(++_sequence, (job, call, NowUs));
        _router.Submit(Host, call, _sequence);
    }

    private void OnResult(ulong token, JobAnswer answer)
    {
        _open.Remove(token, out var open);
        var (running, call, sentUs) = open;
        checker?.Answered(running.Job, call, NowUs - sentUs, answer);
        if (call.Lease != running.Job.Lease)
        {
            return;
        }

        var isFinal = answer.IsOk || answer.Code == ErrorCode.TooLate;
        if (running.NeedsReceipt && isFinal)
        {
            OnReceipt(running, answer);
        }

        if (call is EndLease && isFinal && !Misbehaves(oneIn: 10))
        {
            _running.Remove(running);
        }
        else if (call is ExtendLease && isFinal && answer.Body is not LeaseView { Status: LeaseStatus.Held })
        {
            running.EndUs = Math.Min(running.EndUs, NowUs + _draws.Between(0, 2_000_000));
        }

        var renewUs = answer.Body is LeaseView { LeaseMs: > 0 } view ? view.LeaseMs * 300L : AgainUs;
        var isRepeat = call is EndLease || running.NeedsReceipt;
        running.NextUs = isRepeat ? NowUs + AgainUs : Math.Min(running.EndUs, NowUs + renewUs);
    }

    private void OnReceipt(RunningJob running, in JobAnswer answer)
    {
        running.NeedsReceipt = false;
        if (!answer.IsOk || WorkOf(running.Job) == Work.Deadly)
        {
            _running.Remove(running);
        }
        else if (answer.Body is not LeaseView { Status: LeaseStatus.Held })
        {
            running.Result = WorkResult.Release;
        }
    }

    private sealed class RunningJob(PulledJob job, long endUs, bool awaitsReceipt)
    {
        private int _sequence;

        public PulledJob Job => job;

        /// <summary>Receipts and details need the same feature level.</summary>
        public bool HasDetails { get; } = awaitsReceipt;

        public long EndUs { get; set; } = endUs;

        /// <summary>When to extend or end the lease; the maximum while a call is open.</summary>
        public long NextUs { get; set; }

        public bool NeedsReceipt { get; set; } = awaitsReceipt;

        public WorkResult? Result { get; set; }

        public WorkNote? NextNote()
        {
            if (!HasDetails || NeedsReceipt)
            {
                return HasDetails ? new WorkNote("worker") : null;
            }

            _sequence++;
            return new WorkNote("worker", ProgressChecker.ValueOf(job, _sequence), _sequence);
        }
    }
}
