using TimeMachine.Core.Engine;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Replication;
using TimeMachine.Core.SystemGroup;

namespace TimeMachine.Core.Loop;

/// <summary>
/// Drives one node: passes the core's output to the disks, the peers and the callers, and their results back to the
/// core. The product and the simulator run this same loop; they differ in the ports.
/// </summary>
/// <remarks>One thread owns it. Background work reports back by <see cref="IBackground.Post"/>.</remarks>
public sealed partial class NodeLoop : IDisposable
{
    private readonly NodeLoopOptions _options;
    private readonly INodeClock _clock;
    private readonly INodeDisk _disk;
    private readonly IRowDisk _rows;
    private readonly IBackground _background;
    private readonly ILoopOutlets _outlets;
    private readonly INodeObserver _observer;
    private readonly NodeOutput _output = new();

    /// <summary>Recovers the node from its disks.</summary>
    /// <param name="options">The settings.</param>
    /// <param name="ports">The machine.</param>
    /// <exception cref="System.IO.InvalidDataException">The disk belongs to another node, or holds data that cannot be
    /// read and exists nowhere else. Nothing was changed.</exception>
    /// <exception cref="VersionTooOldException">The cluster uses what this version cannot read. Nothing was changed.
    /// </exception>
    /// <exception cref="DiskFullException">There is no room to start.</exception>
    public NodeLoop(NodeLoopOptions options, LoopPorts ports)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(ports);
        (_options, _clock, _disk, _rows) = (options, ports.Clock, ports.Disk, ports.Rows);
        (_background, _outlets, _observer) = (ports.Background, ports.Outlets, ports.Observer);
        var isOpen = false;
        try
        {
            Identity = ReadIdentity();
            Core = Recover();
            FormIfNew();
            isOpen = true;
        }
        finally
        {
            if (!isOpen)
            {
                // The same process may try again.
                CloseStores();
            }
        }
    }

    /// <summary>The core.</summary>
    public NodeCore Core { get; }

    /// <summary>The identity of the disk.</summary>
    public NodeIdentity Identity { get; private set; }

    /// <summary>Monotonic time since the process started.</summary>
    public MonoMs Now => _clock.Now;

    /// <summary>How many batches and messages of other nodes were malformed or of an unknown version.</summary>
    public long Refused { get; private set; }

    /// <summary>Collects the answers to calls that need no log.</summary>
    public NodeOutput Output => _output;

    /// <summary>Whether a turn now would do anything.</summary>
    public bool HasWork => MayApply || Core.HasWork(Now);

    /// <summary>When the next turn is due if no input arrives before.</summary>
    public MonoMs NextDeadline
    {
        get
        {
            var next = Core.NextDeadline(Now);
            return _waitingToWrite.TryPeek(out _, out var at) && at < next.Value ? new MonoMs(at) : next;
        }
    }

    /// <summary>Takes a client's call. The answer goes to <see cref="ILoopOutlets.Answer"/>.</summary>
    /// <param name="token">Identifies the call in its answer; never used before, below 2^61.</param>
    /// <param name="group">The vnode's group.</param>
    /// <param name="request">The request, validated.</param>
    public void Call(ulong token, GroupId group, JobRequest request)
    {
        if (!RefuseIfStopped(token, group))
        {
            Core.Call(token, group, request, Now, _output);
        }
    }

    /// <summary>Takes a call that lists jobs of a vnode.</summary>
    /// <param name="token">Identifies the call in its answer; never used before, below 2^61.</param>
    /// <param name="group">The vnode's group.</param>
    /// <param name="request">What to list.</param>
    public void CallList(ulong token, GroupId group, JobListRequest request)
    {
        if (!RefuseIfStopped(token, group))
        {
            Core.CallList(token, group, request, Now, _output);
        }
    }

    /// <summary>Takes a call that concerns routes or nodes.</summary>
    /// <param name="token">Identifies the call in its answer; never used before, below 2^61.</param>
    /// <param name="command">The command, validated.</param>
    public void CallSystem(ulong token, SystemCommand command) => Core.CallSystem(token, command, Now, _output);

    /// <summary>Takes a batch of a peer.</summary>
    /// <returns>None, or why it was refused.</returns>
    public ErrorCode TakeBatch(ReadOnlyMemory<byte> bytes) => Count(Core.Engine.Receive(bytes, Now));

    /// <summary>Takes a message of another node.</summary>
    /// <returns>None, or why it was refused.</returns>
    public ErrorCode TakeMessage(ReadOnlyMemory<byte> bytes) => Count(Core.Receive(bytes, Now, _output));

    /// <summary>Called when all batches of the log up to this one are durable.</summary>
    public void OnSynced(long batch)
    {
        Core.Engine.OnSynced(batch, Now);
        DeleteEnded(batch);
        NoteLog(batch);
    }

    /// <summary>Called when a slot of the log is allocated, or when the disk had no room for it.</summary>
    public void OnPrepared(int slot, bool isPrepared) => Core.Engine.OnPrepared(slot, isPrepared, Now);

    /// <summary>Runs one iteration of the event loop.</summary>
    public void Turn()
    {
        var (mono, wall) = _clock.Sample();
        Core.Sample(mono, wall);
        _observer.OnStep(LoopStep.Sampled, _output);
        Core.Advance(Now, _output);
        _observer.OnStep(LoopStep.Advanced, _output);
        LoseDamaged();
        var engine = _output.Engine;
        Write(engine);
        foreach (var batch in engine.Batches)
        {
            _outlets.SendBatch(batch);
        }

        _observer.OnStep(LoopStep.Sent, _output);
        Apply(engine);
        _observer.OnStep(LoopStep.Applied, _output);
        LoseDamaged();
        Answer();
        _observer.OnStep(LoopStep.Answered, _output);
        ReadForPeers(engine);
        TakeSnapshots(engine);
        TakeWanted(engine);
        BeginCheckpoints();
        MaintainStores();
        Send();

        // A replica that was lost in this turn had open calls.
        Answer();
        _output.Clear();
    }

    /// <summary>Closes the rows. Background work must have ended before.</summary>
    public void Dispose()
    {
        CloseSnapshots();
        CloseStores();
    }

    private bool RefuseIfStopped(ulong token, GroupId group)
    {
        var isStopped = _stopped.ContainsKey(group);
        if (isStopped)
        {
            _output.Answers.Add(new CallAnswer(token, new JobAnswer(ErrorCode.VNodeDamaged), default));
        }

        return isStopped;
    }

    private ErrorCode Count(ErrorCode error)
    {
        Refused += error == ErrorCode.None ? 0 : 1;
        return error;
    }

    private void Write(EngineOutput engine)
    {
        foreach (var prepare in engine.Prepares)
        {
            if (IsLogLost)
            {
                _heldSlots.Add(prepare.Slot);
            }
            else
            {
                _disk.Prepare(prepare.Slot);
            }
        }

        foreach (var location in engine.RewriteReads)
        {
            var bytes = new byte[location.Length];
            _disk.TryRead(location, bytes);

            // Bytes that could not be read fail the check as well. Each read is answered: recycling waits for it.
            if (!Core.Engine.OnRewriteRead(location, bytes))
            {
                LoseReplica(location.Group);
            }
        }

        foreach (var batch in engine.Logs)
        {
            _disk.Write(batch);
        }

        if (engine.Logs.Count > 0)
        {
            _formedBy = Math.Min(_formedBy, engine.Logs[^1].Number);
        }
    }

    private void Answer()
    {
        foreach (var message in _output.Messages)
        {
            _outlets.SendMessage(message);
        }

        _output.Messages.Clear();
        foreach (var answer in _output.Answers)
        {
            _outlets.Answer(answer);
        }

        _output.Answers.Clear();
    }

    private void LoseDamaged()
    {
        foreach (var group in _output.Damaged)
        {
            LoseReplica(group);
        }

        _output.Damaged.Clear();
    }
}
