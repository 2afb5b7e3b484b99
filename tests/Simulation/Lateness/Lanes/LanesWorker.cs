using TimeMachine.Core.Calls;
using TimeMachine.Core.Node;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Workers;

namespace TimeMachine.Simulation.Lateness.Lanes;

/// <summary>A worker that has a few more slots than there are bad lanes. A job that hangs keeps its slot for good.
/// </summary>
internal sealed class LanesWorker : ISimProcess
{
    private const int SpareSlots = 8;
    private const int WaitMs = 1_000;
    private const long RefusedUs = 20_000;
    private const int Home = 1;
    private readonly TimedCluster _cluster;
    private readonly LaneCase _case;
    private readonly LanesChecker _checker;
    private readonly SimHost _host;
    private readonly SimRouter _router;
    private readonly Dictionary<ulong, (PulledJob Job, LeaseCall Call, long SentUs)> _open = [];
    private ulong _sequence;
    private int _freeCount;
    private long _pollUs = 2_000_000;

    public LanesWorker(TimedCluster cluster, LaneCase laneCase, LanesChecker checker)
    {
        _cluster = cluster;
        _case = laneCase;
        _checker = checker;
        _freeCount = laneCase.BadCount + SpareSlots;
        _router = new SimRouter(cluster.Run, cluster.Plan, cluster.Draws.Next());
        _host = cluster.Run.AddOutsider(NodeSetup.FirstClient + 1, this);
    }

    private long NowUs => _cluster.World.NowUs;

    private LeaseChecker Leases => _cluster.Observer.Jobs.Leases;

    public void Start(in ProcessStart start) => OnTimer();

    public void OnMessage(in SimMessage message)
    {
        if (message.Attachment is PollAnswer answer)
        {
            Take(answer.Answer.Body as PulledJobs);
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

        foreach (var result in _router.Advance(_host))
        {
            _open.Remove(result.Token, out var open);
            Leases.Answered(open.Job, open.Call, NowUs - open.SentUs, result.Answer);
        }

        _router.SetTimer(_host, _pollUs);
    }

    /// <summary>The timer repeats a poll that was lost because its node had not started yet.</summary>
    private void Poll()
    {
        _pollUs = NowUs + (2_000 * WaitMs);
        var request = new PollRequest(_case.Route.Key, _freeCount, WaitMs);
        _cluster.Run.Network.Send(_host, Home, SimNode.CallLane, [], new PollCall(_host.Address, Number: 0, request));
    }

    private void Take(PulledJobs? pulled)
    {
        _pollUs = pulled is null ? NowUs + RefusedUs : NowUs;
        foreach (var job in pulled?.Jobs ?? [])
        {
            _router.OnLeader(job.Group, job.From);
            _checker.OnPulled(job.Key);
            Run(job);
        }
    }

    private void Run(PulledJob job)
    {
        var isBad = LaneCase.IsBad(job.Key.Id);
        if (isBad && _case.Trouble == LaneTrouble.Hanging)
        {
            _freeCount--;
            return;
        }

        var end = new EndLease
        {
            Key = job.Key,
            Lease = job.Lease,
            Result = isBad ? WorkResult.Retry : WorkResult.Done,
            DelayMs = isBad && _case.Trouble == LaneTrouble.Pausing ? 1_000 * LaneCase.PauseSeconds : null,
        };
        Leases.Reported(job, end.Result);
        _open.Add(++_sequence, (job, end, NowUs));
        _router.Submit(_host, end, _sequence);
    }
}
