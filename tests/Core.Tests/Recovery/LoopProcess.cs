using TimeMachine.Core.Engine;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Recovery;

/// <summary>One process of a node in a <see cref="LoopCluster"/>.</summary>
internal sealed class LoopProcess : INodeClock, IBackground, ILoopOutlets
{
    private readonly LoopCluster _cluster;
    private readonly Queue<Action> _inputs = new();
    private readonly Queue<Action> _held = new();

    public LoopProcess(LoopCluster cluster, MemoryNodeDisk disk, NodeLoopOptions options)
    {
        (_cluster, Disk) = (cluster, disk);
        var ports = new LoopPorts { Clock = this, Disk = disk, Rows = disk.Rows, Background = this, Outlets = this };
        Loop = new NodeLoop(options, ports);
        Loop.Turn();
    }

    public NodeLoop Loop { get; }

    public MemoryNodeDisk Disk { get; }

    public MonoMs Now => _cluster.Now;

    /// <summary>The work of this kind waits for <see cref="ReleaseHeld"/>.</summary>
    public BackgroundKind? HeldKind { get; set; }

    /// <summary>The requests that this process has written.</summary>
    public Queue<SendRequest> Written { get; } = new();

    /// <summary>How many pieces of work are held.</summary>
    public int HeldCount => _held.Count;

    public void ReleaseHeld()
    {
        HeldKind = null;
        while (_held.TryDequeue(out var work))
        {
            Post(work);
        }
    }

    public void Turn()
    {
        Disk.Complete(Loop);
        for (var left = _inputs.Count; left > 0; left--)
        {
            _inputs.Dequeue()();
        }

        Loop.Turn();
    }

    public (MonoMs Mono, UnixMs Wall) Sample() => (Now, _cluster.Wall);

    public void Run(BackgroundKind kind, Action work) => (kind == HeldKind ? _held : _inputs).Enqueue(work);

    public void Fetch(FetchPriority priority, Action read) => Post(read);

    public void Post(Action input) => _inputs.Enqueue(input);

    public void SendBatch(in PeerBatch batch)
    {
        var bytes = batch.Bytes.ToArray();
        _cluster.Deliver(Loop.Core.Self, batch.Peer, loop => loop.TakeBatch(bytes));
    }

    public void SendMessage(in NodeEnvelope message)
    {
        var bytes = message.Bytes;
        _cluster.Deliver(Loop.Core.Self, message.To, loop => loop.TakeMessage(bytes));
    }

    public void BeginAttempt(in SendRequest attempt)
    {
        var request = new Attempt(this, attempt);
        Post(() => Loop.AskToWrite(request));
    }

    public void Answer(in CallAnswer answer) => _cluster.Answers[answer.Token] = answer.Answer;

    private sealed class Attempt(LoopProcess process, SendRequest request) : IWriteRequest
    {
        public GroupId Group => request.Group;

        public CommandNumber Claim => request.Claim;

        public void Answer(bool mayWrite)
        {
            if (mayWrite)
            {
                process._cluster.Sent.Add(request);
                process.Written.Enqueue(request);
            }

            if (mayWrite && !process._cluster.IsRecipientSilent)
            {
                process.Post(() =>
                    process.Loop.Core.Trigger.OnAttemptEnded(Group, Claim, AttemptResult.Done(200, 1), process.Now));
            }
        }
    }
}
