using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Workers;

namespace TimeMachine.Simulation.Lateness;

/// <summary>A healthy worker on one node. It pulls, works for longer than a node holds surplus jobs, and settles.
/// </summary>
internal sealed class TimedWorker : ISimProcess
{
    private const int JobsMax = 16;
    private const int WaitMs = 1_000;
    private const long PollUsMax = 1_500_000;
    private const long WorkUs = 1_500L * PullTiming.BufferMs;
    private const long AgainUs = 20_000;
    private readonly TimedCluster _cluster;
    private readonly Target _target;
    private readonly LatenessChecker _checker;
    private readonly SimHost _host;
    private readonly SimRouter _router;
    private readonly Dictionary<ulong, (PulledJob Job, LeaseCall Call, long SentUs)> _open = [];
    private ulong _sequence;
    private long _pollUs = 2_000_000;

    public TimedWorker(TimedCluster cluster, Target target, LatenessChecker checker)
    {
        _cluster = cluster;
        _target = target;
        _checker = checker;
        _router = new SimRouter(cluster.Run, cluster.Plan, cluster.Draws.Next());
        _host = cluster.Run.AddOutsider(NodeSetup.FirstClient + 1 + cluster.Workers.Count, this);
    }

    public int Address => _host.Address;

    public int Home => _target.Home;

    private long NowUs => _cluster.World.NowUs;

    private LeaseChecker Leases => _cluster.Observer.Jobs.Leases;

    public void Start(in ProcessStart start) => OnTimer();

    public void OnMessage(in SimMessage message)
    {
        if (message.Attachment is PollAnswer pulled)
        {
            Take(pulled.Answer.Body as PulledJobs);
        }
        else
        {
            _router.OnMessage(_host, message);
        }

        OnTimer();
    }

    public void OnTimer()
    {
        if (NowUs >= _pollUs)
        {
            Poll();
        }

        _router.Advance(_host).ForEach(result => OnResult(result.Token, result.Answer));
        _router.SetTimer(_host, _pollUs);
    }

    private void Poll()
    {
        _target.IsBusy = false;
        _pollUs = NowUs + PollUsMax;
        var node = _cluster.NodeFor(Home);
        var request = new PollRequest(_target.Route.Key, JobsMax, WaitMs) { SendsReceipts = _target.SendsReceipts };
        _cluster.Run.Network.Send(_host, node, SimNode.CallLane, [], new PollCall(Address, Number: 0, request));
    }

    private void Take(PulledJobs? pulled)
    {
        _target.IsBusy = pulled is { Jobs.Count: > 0 };
        _pollUs = NowUs + (_target.IsBusy ? WorkUs : AgainUs);
        if (pulled is null || _target.IsHoarding)
        {
            return;
        }

        foreach (var job in pulled.Jobs)
        {
            _router.OnLeader(job.Group, job.From);
            if (pulled.AwaitsReceipts)
            {
                Submit(job, new ExtendLease { Key = job.Key, Lease = job.Lease });
            }
            else
            {
                Run(job);
            }
        }
    }

    private void Run(PulledJob job)
    {
        _checker.OnArrived(job.Key.ToString(), job.Attempt);
        Leases.Reported(job, WorkResult.Done);
        Submit(job, new EndLease { Key = job.Key, Lease = job.Lease, Result = WorkResult.Done });
    }

    private void Submit(PulledJob job, LeaseCall call)
    {
        _open.Add(++_sequence, (job, call, NowUs));
        _router.Submit(_host, call, _sequence);
    }

    private void OnResult(ulong token, JobAnswer answer)
    {
        _open.Remove(token, out var open);
        Leases.Answered(open.Job, open.Call, NowUs - open.SentUs, answer);
        if (answer.Body is LeaseView { Status: LeaseStatus.Held })
        {
            Run(open.Job);
        }
        else if (!answer.IsOk && answer.Code != ErrorCode.TooLate)
        {
            Submit(open.Job, open.Call);
        }
    }
}
