using TimeMachine.Core.Calls;
using TimeMachine.Core.Engine;
using TimeMachine.Core.Log;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Hosting;
using TimeMachine.Storage.Files;

namespace TimeMachine.StorageFaults;

/// <summary>
/// The product's node on a real disk, usually alone in its cluster. The test's own thread is the node's.
/// </summary>
public sealed class DiskNode : ILoopOutlets, IDisposable
{
    /// <summary>How many vnodes it has.</summary>
    public const int VNodeCount = 6;

    private const int WaitMsMax = 50;
    private readonly NodeMachine _machine;
    private readonly Func<NodeId, DiskNode?> _findPeer;

    /// <summary>Opens what is on the disk, or begins anew on an empty one.</summary>
    /// <param name="path">The node's data directory.</param>
    /// <param name="life">A number that no other life of the directory had; it moves the wall clock on.</param>
    /// <param name="files">The disk; the machine's own if none is given.</param>
    /// <param name="options">The limits.</param>
    /// <exception cref="IOException">Another process has the directory.</exception>
    public DiskNode(string path, int life, IFileSystem? files = null, DiskNodeOptions? options = null)
    {
        options ??= new DiskNodeOptions();
        files ??= RealFileSystem.EndingTheProcess();
        _findPeer = options.FindPeer ?? (static _ => throw new InvariantViolationException("it is alone"));
        var time = new LifeTime(life, options.LifeBegunAt ?? TimeProvider.System.GetTimestamp());
        _machine = new NodeMachine(OptionsOf(path, life, options), files, this, options.Fail, time);
    }

    /// <summary>The core.</summary>
    public NodeCore Core => _machine.Loop.Core;

    /// <summary>The identity of its disk.</summary>
    public NodeIdentity Identity => _machine.Loop.Identity;

    /// <summary>Monotonic time since the start of this life.</summary>
    public MonoMs Now => _machine.Loop.Now;

    /// <summary>Told of each answer, in order.</summary>
    public Action<CallAnswer> Answered { get; set; } = static _ => { };

    /// <summary>Receives each attempt that is ready to be sent.</summary>
    public Action<SendRequest> Attempted { get; set; } =
        static _ => throw new InvariantViolationException("nothing is due");

    /// <summary>Where calls put answers that need no log.</summary>
    public NodeOutput Output => _machine.Loop.Output;

    /// <summary>How many checkpoints found no room.</summary>
    public int CheckpointsWithoutRoom => _machine.Loop.CheckpointsWithoutRoom;

    /// <summary>The applied index of a group's last checkpoint that is durable.</summary>
    public LogIndex CheckpointOf(GroupId group) => _machine.Loop.CheckpointOf(group);

    /// <summary>Runs turns until a condition holds.</summary>
    /// <exception cref="TimeoutException">It does not within five minutes.</exception>
    public void RunUntil(Func<bool> isOver)
    {
        ArgumentNullException.ThrowIfNull(isOver);
        var end = Now + 300_000;
        while (!isOver())
        {
            if (Now > end)
            {
                throw new TimeoutException(Core.Describe(Now));
            }

            Turn();
        }
    }

    /// <summary>Whether every group here leads and has applied all that its log holds.</summary>
    public bool IsReady() => Core.Replicas.Count == VNodeCount + 1 && Core.Engine.Groups.All(raft =>
        raft is { Role: RaftRole.Leader, HasCommittedInTerm: true } && raft.AppliedIndex == raft.Log.LastIndex);

    /// <summary>Enters the node into the system group. Only then does it get the permit to send jobs.</summary>
    public void Admit()
    {
        var isAdmitted = false;
        Answered = answer => isAdmitted |= answer.Answer.IsOk;
        var admit = new AdmitNode
        {
            Name = "disk",
            Node = Core.Self,
            Incarnation = Identity.Tag,
            LevelMax = FeatureLevel.Newest,
        };
        Core.Call(token: 1, GroupId.System, new SystemCall(admit), Now, Output);
        RunUntil(() => isAdmitted);
    }

    /// <summary>One turn of the node.</summary>
    /// <param name="waitMsMax">How long an idle node waits for work.</param>
    public void Turn(int waitMsMax = WaitMsMax) => _machine.Turn(waitMsMax);

    /// <inheritdoc/>
    public void SendBatch(in PeerBatch batch)
    {
        var (peer, bytes) = (_findPeer(batch.Peer)?._machine, batch.Bytes.ToArray());
        peer?.Post(() => peer.Loop.TakeBatch(bytes));
    }

    /// <inheritdoc/>
    public void SendMessage(in NodeEnvelope message)
    {
        var (peer, bytes) = (_findPeer(message.To)?._machine, message.Bytes);
        peer?.Post(() => peer.Loop.TakeMessage(bytes));
    }

    /// <inheritdoc/>
    public void BeginAttempt(in SendRequest attempt) => Attempted(attempt);

    /// <inheritdoc/>
    public void Answer(in CallAnswer answer) => Answered(answer);

    /// <inheritdoc/>
    public void Dispose() => _machine.Dispose();

    private static NodeMachineOptions OptionsOf(string path, int life, DiskNodeOptions options)
    {
        var log = new LogOptions
        {
            SegmentBytes = 1024 * 1024,
            GrowsWithLoad = options.LogGrows,
            FirstSegmentBytes = 64 * 1024,
            ReserveBytesPerJob = 512,
            SlotsMax = 24,
            RetainBytes = 2 * 1024 * 1024,
            RetainMs = 500,
            ReserveBytes = options.LogReserveBytes,
            BatchBytesMax = 512 * 1024,
        };
        return new NodeMachineOptions
        {
            Self = new NodeId(options.Number),
            DataDirectory = path,
            LogDirectory = Path.Combine(path, "raft"),
            Log = log,
            Node = new NodeOptions
            {
                Engine = new EngineOptions
                {
                    Raft = new RaftOptions { HeartbeatMs = 10, ElectionMinMs = 60, ElectionMaxMs = 120 },
                    PayloadBytesMax = log.PayloadBytesMax,
                },
                VNodeCount = VNodeCount,
                Checkpoints = new CheckpointOptions
                {
                    EntriesMax = 300,
                    AgeMsMax = 400,
                    RetryMs = 100,
                    FreshBytesMax = options.FreshBytesMax,
                },
            },
            Observer = options.Observer,
            Forms = options.Number == 1,
            Seed = ((ulong)(options.Number - 1) << 32) + (ulong)life + 1,
        };
    }

    /// <summary>The machine's time, with a wall clock of each life's own.</summary>
    private sealed class LifeTime(int life, long begunAt) : TimeProvider
    {
        private const long EpochMs = 1_800_000_000_000;

        public override DateTimeOffset GetUtcNow() =>
            DateTimeOffset.FromUnixTimeMilliseconds(EpochMs + (life * 1_000_000L)) + System.GetElapsedTime(begunAt);
    }
}
