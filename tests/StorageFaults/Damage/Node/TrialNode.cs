using TimeMachine.Core.Calls;
using TimeMachine.Core.Engine;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Hosting;

namespace TimeMachine.StorageFaults.Damage;

/// <summary>One life of a single node: the product's loop, log and job stores, on the caller's thread and in virtual
/// time. Disposing of it is like killing an idle process.</summary>
internal sealed class TrialNode : ILoopOutlets, IBackground, INodeClock, INodeObserver, IDisposable
{
    private const int TurnsMax = 100_000;
    private const long WaitMsMax = 30_000;
    private const long MarkEveryMs = 60_000;

    private readonly TrialMachine _machine;
    private readonly Recipient _recipient;
    private readonly UnixMs _startedAt;
    private readonly Queue<Action<NodeLoop>> _inputs = new();
    private readonly Dictionary<ulong, Action<JobAnswer>> _calls = [];
    private readonly LogWaits _log = new();
    private readonly NodeDisk _disk;
    private ulong _lastToken;
    private UnixMs _markAt;

    /// <summary>Opens the disk.</summary>
    /// <exception cref="InvalidDataException">The node refuses to start.</exception>
    /// <exception cref="IOException">The node refuses to start.</exception>
    public TrialNode(TrialMachine machine, Recipient recipient)
    {
        machine.Life++;
        _machine = machine;
        _recipient = recipient;
        _startedAt = machine.Now;
        var options = machine.Options;
        _disk = new NodeDisk(options, machine.Disk, _log, merge => _inputs.Enqueue(_ => merge()));
        var ports = new LoopPorts
        {
            Clock = this,
            Disk = _disk,
            Rows = _disk.Rows,
            Scrub = _disk,
            Background = this,
            Outlets = this,
            Observer = this,
        };
        try
        {
            Loop = new NodeLoop(NodeMachine.OptionsOf(options) with { NewTag = (uint)machine.Life }, ports);
        }
        catch (Exception)
        {
            CloseDisk();
            throw;
        }
    }

    public NodeLoop Loop { get; }

    public MonoMs Now => new(1 + (_machine.Now - _startedAt));

    public UnixMs Wall => _machine.Now;

    /// <summary>The groups that the node's health shows as damaged.</summary>
    public IReadOnlyList<GroupId> Damaged =>
        Loop.IsLogLost ? TrialMachine.Groups : NodeReports.Of(Loop, isStopping: false).Damaged;

    /// <summary>What the node has written to its operator's log about damage and failed file operations.</summary>
    public List<string> Complaints { get; } = [];

    /// <summary>Whether a scrub had to skip a part, which asks the operator to check the disk.</summary>
    public bool HasSkipped { get; private set; }

    /// <summary>Waits until each intact group serves calls, and admits the node as its keeper would.</summary>
    public void Begin()
    {
        if (Loop.IsLogLost)
        {
            return;
        }

        Require(() => Loop.Core.Engine.Groups.All(raft => Damaged.Contains(raft.Group) || raft.HasCommittedInTerm));
        var tag = Loop.Identity.Tag;
        if (NodeReports.AdmittedIfLeading(Loop) is not null
            && !Loop.Core.SystemMachine!.Nodes.List().Any(node => node.Incarnation == tag))
        {
            var admit = new AdmitNode
            {
                Name = "node",
                Node = Loop.Core.Self,
                Incarnation = tag,
                LevelMax = FeatureLevel.Newest,
            };
            Invariant.Require(Call(GroupId.System, new SystemCall(admit)).IsOk);
            Require(() => Loop.Core.Engine.Level == FeatureLevel.Newest);
        }
    }

    public JobAnswer Call(GroupId group, GroupCall call) => Call([(group, call)])[0];

    /// <summary>Makes calls at the same time. A call without a response has an unknown outcome.</summary>
    /// <param name="calls">The calls.</param>
    /// <param name="onAnswer">Gets the index of each call and its response, before the node sends anything else.
    /// </param>
    public List<JobAnswer> Call(
        IReadOnlyList<(GroupId Group, GroupCall Call)> calls, Action<int, JobAnswer>? onAnswer = null)
    {
        var answers = new JobAnswer[calls.Count];
        foreach (var (index, (group, call)) in calls.Index())
        {
            _calls[++_lastToken] = answer =>
            {
                answers[index] = answer;
                onAnswer?.Invoke(index, answer);
            };
            Loop.Call(_lastToken, group, call);
        }

        TryRunUntil(() => _calls.Count == 0);
        foreach (var giveUp in _calls.Values)
        {
            giveUp(new JobAnswer(ErrorCode.OutcomeUnknown));
        }

        _calls.Clear();
        return [.. answers];
    }

    /// <summary>Runs all timers of a short time.</summary>
    public void Run(long durationMs)
    {
        var end = Now + durationMs;
        Settle();
        while (Now < end)
        {
            Step(end);
        }
    }

    /// <summary>Skips time. To the node, that looks like a paused process.</summary>
    public void Skip(long durationMs)
    {
        _machine.Now += durationMs;
        Run(100);
    }

    /// <summary>Does what a planned stop does before the process ends.</summary>
    public void PrepareStop() => Require(() => PlannedStop.TryCoverLog(Loop));

    public void Dispose()
    {
        _recipient.OnNodeEnded(Wall);
        Loop.Dispose();
        CloseDisk();
    }

    (MonoMs Mono, UnixMs Wall) INodeClock.Sample() => (Now, Wall);

    void ILoopOutlets.SendBatch(in PeerBatch batch) => Invariant.Fail("a single node has no peers");

    void ILoopOutlets.SendMessage(in NodeEnvelope message) => Invariant.Fail("a single node has no peers");

    void ILoopOutlets.BeginAttempt(in SendRequest attempt)
    {
        var request = new Attempt(this, attempt);
        _inputs.Enqueue(loop => loop.AskToWrite(request));
    }

    void ILoopOutlets.Answer(in CallAnswer answer)
    {
        if (_calls.Remove(answer.Token, out var onAnswer))
        {
            onAnswer(answer.Answer);
        }
    }

    void IBackground.Run(BackgroundKind kind, Action work) => _inputs.Enqueue(_ => work());

    void IBackground.Fetch(FetchPriority priority, Action read) => _inputs.Enqueue(_ => read());

    void IBackground.Post(Action input) => _inputs.Enqueue(_ => input());

    void INodeObserver.OnStep(LoopStep step, NodeOutput output)
    {
        if (step == LoopStep.Sent)
        {
            _log.Await(output.Engine).ForEach(_inputs.Enqueue);
        }
    }

    void INodeObserver.OnLost(ReplicaLoss loss) => Complain($"group {loss.Group}: {loss.Reason} ({loss.Repair})");

    void INodeObserver.OnDiskError(GroupId group, Exception failure) => Complain($"group {group}: {failure.Message}");

    void INodeObserver.OnSkipped(string pass, string part, string reason) => HasSkipped = true;

    private void Complain(string text)
    {
        if (!Complaints.Contains(text))
        {
            Complaints.Add(text);
        }
    }

    private void Require(Func<bool> isReached)
    {
        if (!TryRunUntil(isReached))
        {
            throw new TimeoutException($"The node makes no progress: {Loop.Core.Describe(Now)}");
        }
    }

    private bool TryRunUntil(Func<bool> isReached)
    {
        var end = Now + WaitMsMax;
        Settle();
        while (!isReached() && Now < end)
        {
            Step(end);
        }

        return isReached();
    }

    private void Step(MonoMs end)
    {
        _machine.Now += Math.Max(1, MonoMs.Min(Loop.NextDeadline, end) - Now);
        Settle();
        if (Wall >= _markAt && !Loop.IsLogLost)
        {
            _machine.Known = Loop.Mark;
            _markAt = Wall + MarkEveryMs;
        }
    }

    private void Settle()
    {
        var turnCount = 0;
        do
        {
            while (_inputs.TryDequeue(out var input))
            {
                input(Loop);
            }

            Loop.Turn();
            if (++turnCount > TurnsMax)
            {
                throw new TimeoutException($"The node never comes to rest: {Loop.Core.Describe(Now)}");
            }
        }
        while (_inputs.Count > 0 || Loop.HasWork);
    }

    private void CloseDisk()
    {
        _disk.EndWriting();
        _disk.Dispose();
        _log.Dispose();
    }

    private sealed class Attempt(TrialNode node, SendRequest request) : IWriteRequest
    {
        public GroupId Group => request.Group;

        public CommandNumber Claim => request.Claim;

        public void Answer(bool mayWrite)
        {
            if (mayWrite)
            {
                node._recipient.Receive(request, node.Wall, End);
            }
        }

        private void End(AttemptResult result) =>
            node._inputs.Enqueue(loop => loop.Core.Trigger.OnAttemptEnded(Group, Claim, result, loop.Now));
    }
}
