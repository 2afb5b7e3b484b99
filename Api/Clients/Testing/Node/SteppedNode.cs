using TimeMachine.Core.Calls;
using TimeMachine.Core.Engine;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Log;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.TimeZones;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Testing.Node;

/// <summary>Runs the product's <see cref="NodeLoop"/> for a cluster of one node and one vnode. It has no thread: each
/// method runs turns until the loop has nothing left to do at the current time. Thread-safe.</summary>
internal sealed partial class SteppedNode : ILoopOutlets, IBackground, IDisposable
{
    private const int Mib = 1024 * 1024;
    private const int DueJobsMax = 10_000_000;
    private const int TimersMax = 10_000;
    private const long CenturyMs = 100 * 366 * 86_400_000L;
    private static readonly GroupId VNode = GroupId.Of(new VNodeId(0));
    private readonly Lock _gate = new();
    private readonly Queue<Action<NodeLoop>> _inputs = new();
    private readonly Dictionary<ulong, JobAnswer> _answers = [];
    private readonly Queue<OpenAttempt> _claimed = new();
    private readonly Queue<OpenAttempt> _allowed = new();
    private readonly SteppedClock _clock;
    private readonly MemoryDisk _disk;
    private readonly NodeLoop _loop;
    private ulong _lastToken;
    private MonoMs _settledAt;

    public SteppedNode(TimeProvider time)
    {
        var options = NodeMachine.OptionsOf(new NodeMachineOptions
        {
            Self = new NodeId(1),
            DataDirectory = "data",
            LogDirectory = "log",
            Log = new LogOptions
            {
                SegmentBytes = 2 * Mib,
                SlotsMax = 512,
                ReserveBytes = 4 * Mib,
                RetainBytes = 8 * Mib,
                RetainMs = CenturyMs,
            },
            Node = new NodeOptions
            {
                VNodeCount = 1,
                TimeZones = TimeZoneData.BuiltIn,
                SkipsTime = true,

                // The test's time stands still during a call, so no call can wait for a job to become due.
                Jobs = new JobOptions { StopWaitMs = 0 },

                // Nearly every jump of the clock would begin a checkpoint.
                Checkpoints = new CheckpointOptions { AgeMsMax = CenturyMs },

                // All due jobs stay in memory. Reading them back from the store would take time, and make them late.
                Trigger = new TriggerOptions
                {
                    ArmedMax = DueJobsMax,
                    RouteArmedMax = DueJobsMax,
                    QueuedMax = DueJobsMax,
                    RouteQueueKeep = DueJobsMax,
                },
            },
            Forms = true,
            Seed = 1,
        }) with
        {
            NewTag = 1,
        };
        (_recent, Workers) = (new RecentAttempts(time), new WorkerRoster(time));
        _routes = new RouteWatch(_recent);
        var files = new MemoryFileSystem();
        (_clock, _disk) = (new SteppedClock(time), new MemoryDisk(files, options, _inputs.Enqueue));
        _loop = new NodeLoop(options, new LoopPorts
        {
            Clock = _clock,
            Disk = _disk,
            Rows = new RowDisk(files, options.DataDirectory, new JobStoreOptions()),
            Background = this,
            Outlets = this,
        });
        Start();
        _routes.Begin(_loop.Core.Routes);
    }

    /// <summary>Returns the next attempt that may be written now; null if there is none. Until this is called, no
    /// attempt asks for permission, so nothing is sent between two advances of the test's clock.</summary>
    public OpenAttempt? TakeAttempt() => Read(loop =>
    {
        while (_allowed.Count == 0 && _claimed.TryDequeue(out var attempt))
        {
            loop.AskToWrite(attempt);
            Settle();
        }

        return _allowed.TryDequeue(out var allowed) ? allowed : null;
    });

    /// <summary>Stores the outcome of an attempt.</summary>
    public void End(OpenAttempt attempt, AttemptResult result)
    {
        lock (_gate)
        {
            var request = attempt.Request;
            _recent.Add(request.Route.Key, request.Key, result, _clock.Sample().Wall - request.LateFrom);
            _loop.Core.Trigger.OnAttemptEnded(attempt.Group, attempt.Claim, result, _loop.Now);
            _loop.Core.Trigger.HastenOutcomes();
            _routes.NoteHolds(_loop.Core.Trigger.ListHeld());
            _nextDue = default;
            Settle();
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _loop.Dispose();
            _disk.Dispose();
        }
    }

    void ILoopOutlets.SendBatch(in PeerBatch batch) => Invariant.Fail("a single node has no peers");

    void ILoopOutlets.SendMessage(in NodeEnvelope message) => Invariant.Fail("a single node has no peers");

    void ILoopOutlets.BeginAttempt(in SendRequest attempt) =>
        _claimed.Enqueue(new OpenAttempt(attempt, _allowed.Enqueue));

    void ILoopOutlets.Answer(in CallAnswer answer) => _answers[answer.Token] = answer.Answer;

    void IBackground.Run(BackgroundKind kind, Action work) => _inputs.Enqueue(_ => work());

    void IBackground.Fetch(FetchPriority priority, Action read) => _inputs.Enqueue(_ => read());

    void IBackground.Post(Action input) => _inputs.Enqueue(_ => input());

    /// <summary>Lets the loop catch up with the clock, and then runs a function.</summary>
    private T Read<T>(Func<NodeLoop, T> read)
    {
        lock (_gate)
        {
            if (_settledAt != _clock.Now)
            {
                Settle();
            }

            return read(_loop);
        }
    }

    /// <summary>Makes calls, each with its token and its index, and returns their answers.</summary>
    private JobAnswer[] Call(int count, Action<ulong, int> call) => Read(loop =>
    {
        var answers = new JobAnswer[count];
        foreach (var chunk in Enumerable.Range(0, count).Chunk(CallsAtOnce))
        {
            var first = _lastToken + 1;
            Array.ForEach(chunk, index => call(++_lastToken, index));
            RunUntil(() => _answers.Count == chunk.Length);
            foreach (var (offset, index) in chunk.Index())
            {
                answers[index] = _answers[first + (ulong)offset];
            }

            _answers.Clear();
        }

        (_lastActivity, _nextDue) = (loop.Now, default);
        return answers;
    });

    /// <summary>Lets the node elect itself, admits it to its cluster, and waits for the newest feature level.</summary>
    private void Start()
    {
        RunUntil(() => _loop.Core.Trigger.TermOf(VNode) != default);
        var admit = new AdmitNode
        {
            Name = "test",
            Node = _loop.Core.Self,
            Incarnation = _loop.Identity.Tag,
            LevelMax = FeatureLevel.Newest,
        };
        Invariant.Require(Call(1, (token, _) => _loop.Call(token, GroupId.System, new SystemCall(admit)))[0].IsOk);
        RunUntil(() => _loop.Core.Engine.Level == FeatureLevel.Newest);
    }

    /// <summary>Runs the node's timers, while the test's time stands still, until a condition holds.</summary>
    private void RunUntil(Func<bool> isReached)
    {
        Settle();
        for (var timerCount = 0; !isReached(); timerCount++)
        {
            Invariant.Require(timerCount < TimersMax);
            _clock.RunAheadTo(_loop.NextDeadline);
            Settle();
        }
    }

    private void Settle()
    {
        do
        {
            while (_inputs.TryDequeue(out var input))
            {
                input(_loop);
            }

            _loop.Turn();
        }
        while (_inputs.Count > 0 || _loop.HasWork);

        _settledAt = _clock.Now;
        _routes.NoteChanges(_loop.Core.Routes);
    }
}
