using TimeMachine.Core.Calls;
using TimeMachine.Core.Engine;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Loop;

/// <summary>
/// Drives one node: passes the core's output to the disks, the peers and the callers, and their results back to the
/// core. The product and the simulator run this same loop, with different <see cref="LoopPorts"/>.
/// </summary>
/// <remarks>Not thread-safe. Background work reports back through <see cref="IBackground.Post"/>.</remarks>
public sealed partial class NodeLoop : IDisposable
{
    /// <summary>The longest sleep of the host, in ms. No portable timer fires when the wall clock steps or the machine
    /// resumes, so the host wakes after this time and calls <see cref="MaySleepOn"/>.</summary>
    public const int SleepMsMax = 1_000;

    private readonly NodeLoopOptions _options;
    private readonly INodeClock _clock;
    private readonly INodeDisk _disk;
    private readonly IRowDisk _rows;
    private readonly WatchedBackground _background;
    private readonly ILoopOutlets _outlets;
    private readonly INodeObserver _observer;
    private readonly NodeOutput _output = new();
    private readonly AttemptStarts _attempts;
    private readonly LogReads _logReads;
    private readonly LogGrowth _logGrowth;

    /// <summary>Recovers the node from its disks.</summary>
    /// <exception cref="System.IO.InvalidDataException">The disk belongs to another node, or holds data that cannot be
    /// read and exists nowhere else. Nothing was changed.</exception>
    /// <exception cref="VersionTooOldException">This version is too old for the disk's feature level. Nothing was
    /// changed.</exception>
    /// <exception cref="DiskFullException">The disk has too little free space to start.</exception>
    /// <exception cref="System.IO.IOException">A file operation failed. No replica is lost.</exception>
    public NodeLoop(NodeLoopOptions options, LoopPorts ports)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(ports);
        _options = options;
        _clock = ports.Clock;
        _disk = ports.Disk;
        _rows = ports.Rows;
        _background = new(this, ports, _toApply);
        _outlets = ports.Outlets;
        _observer = ports.Observer;
        ports = ports with { Background = _background };
        _logReads = new LogReads(this, ports, _toApply);
        _logGrowth = new LogGrowth(ports.Growth, _background, _clock);
        _outgoing = new OutgoingSnapshots(this, _background, group => _stores[group]);
        var isOpen = false;
        try
        {
            Identity = StartChecks.ReadIdentity(ports, options);
            Core = Recover();
            _attempts = new AttemptStarts(Core, _clock, _outlets);
            Passes = new DiskPasses(this, ports, options.Node, _isLogDamaged);
            _lostAtStart.ForEach(lost => DeleteOnceEnded(lost.Group, lost.Replica));
            FormIfNew();
            NodeRecovery.RaiseGenerations(this, options.Generations);
            isOpen = true;
        }
        finally
        {
            if (!isOpen)
            {
                // Close the files, because this process may try to open them again.
                CloseStores();
            }
        }
    }

    /// <summary>The node's decision logic, which does no I/O.</summary>
    public NodeCore Core { get; }

    /// <summary>The node's scrubs and erasures.</summary>
    public DiskPasses Passes { get; }

    /// <summary>The identity of the disk. It is replaced if the log is lost.</summary>
    public NodeIdentity Identity { get; private set; }

    /// <summary>Monotonic time since the process started.</summary>
    public MonoMs Now => _clock.Now;

    /// <summary>How many batches and messages of other nodes were malformed or of an unknown version.</summary>
    public long Refused { get; private set; }

    /// <summary>Collects the responses to calls that need no log entry.</summary>
    public NodeOutput Output => _output;

    /// <summary>Whether there is work for another turn right now.</summary>
    public bool HasWork => MayApply || Core.HasWork(Now);

    /// <summary>When the next turn is due if no input arrives earlier.</summary>
    public MonoMs NextDeadline => MonoMs.Min(Core.NextDeadline(Now), _attempts.NextDeadline, Passes.NextDeadline);

    /// <summary>Returns whether a host that has woken before its deadline, and has no input, may skip the turn.
    /// </summary>
    public bool MaySleepOn()
    {
        var (mono, wall) = _clock.Sample();
        return Core.MaySleepOn(mono, wall);
    }

    /// <inheritdoc cref="AttemptStarts.AskToWrite"/>
    public void AskToWrite(IWriteRequest request) => _attempts.AskToWrite(request);

    /// <summary>Handles a client's call. The response goes to <see cref="ILoopOutlets.Answer"/> with
    /// <paramref name="token"/>, which must be unused.</summary>
    public void Call(ulong token, GroupId group, GroupCall call)
    {
        if (!RefuseIfStopped(token, group))
        {
            Core.Call(token, group, call, Now, _output);
        }
    }

    /// <summary>Handles a peer's Raft batch. Returns None, or the reason why it was refused.</summary>
    public ErrorCode TakeBatch(ReadOnlyMemory<byte> bytes) => Count(Core.Engine.Receive(bytes, Now));

    /// <summary>Handles another node's message. Returns None, or the reason why it was refused.</summary>
    public ErrorCode TakeMessage(ReadOnlyMemory<byte> bytes) => Count(Core.Receive(bytes, Now, _output));

    /// <summary>Called when all batches of the log up to this one are durable.</summary>
    /// <remarks><paramref name="endedAt"/> is the end of the sync, if that was earlier than this call.</remarks>
    public void OnSynced(long batch, MonoMs? endedAt = null)
    {
        Core.Engine.OnSynced(batch, Now, endedAt);
        DeleteEnded(batch);
        NoteLog(batch);
    }

    /// <summary>Called when a slot of the log is allocated, or when the disk had no room for it.</summary>
    public void OnPrepared(int slot, bool isPrepared) => Core.Engine.OnPrepared(slot, isPrepared, Now);

    /// <summary>Runs one iteration of the event loop.</summary>
    public TurnTimes Turn()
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
        var planned = Now;
        _background.Advance(planned);
        Apply(engine, planned + AppliedMsMax);
        _observer.OnStep(LoopStep.Applied, _output);
        LoseDamaged();
        Answer();
        _observer.OnStep(LoopStep.Answered, _output);
        var applied = Now;
        BeginReads(engine);
        TakeSnapshots(engine);
        foreach (var wanted in engine.ReplicasWanted)
        {
            TakeWanted(wanted);
        }

        BeginCheckpoints();
        MaintainStores();
        Passes.Advance(Now);
        var stored = Now;
        _attempts.Send(_output);

        // A replica that was lost in this turn may have had open calls.
        Answer();
        BeginFetches();
        _output.Clear();
        var ended = Now;
        Core.Trigger.Load.OnTurn(mono, ended, Core.CallCount);
        return new TurnTimes(planned - mono, applied - planned, stored - applied, ended - stored);
    }

    /// <summary>Closes the stores and snapshots. All background work must have ended.</summary>
    public void Dispose()
    {
        CloseSnapshots();
        CloseStores();
    }

    private bool RefuseIfStopped(ulong token, GroupId group)
    {
        var isStopped = !group.IsSystem && _stopped.ContainsKey(group) && !_awaitingPeers.Contains(group);
        if (isStopped)
        {
            _output.Answers.Add(new CallAnswer(token, new JobAnswer(ErrorCode.VNodeDamaged), default));
        }

        return isStopped;
    }

    private ErrorCode Count(ErrorCode error)
    {
        if (error != ErrorCode.None)
        {
            Refused++;
        }

        return error;
    }

    private void Write(EngineOutput engine)
    {
        foreach (var prepare in engine.Prepares)
        {
            if (IsLogLost)
            {
                _deferredSlots.Add(prepare.Slot);
            }
            else
            {
                _disk.Prepare(prepare.Slot);
            }
        }

        _logGrowth.Advance(Core.Engine.Log);
        foreach (var location in engine.RewriteReads)
        {
            var bytes = new byte[location.Length];
            _disk.TryRead(location, bytes);

            // Missing bytes fail verification too. A failed read ends the process: the entry may be intact.
            if (!Core.Engine.OnRewriteRead(location, bytes))
            {
                LoseReplica(location.Group, $"an entry in slot {location.Slot} of the log has a wrong checksum");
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

    private void BeginReads(EngineOutput engine)
    {
        _logReads.BeginReplays();
        foreach (var request in engine.EntryReads)
        {
            _logReads.ReadForPeer(request);
        }
    }

    private void BeginFetches()
    {
        foreach (var fetch in _output.Fetches)
        {
            new RowLoads(fetch, _background, EndFetch).Begin();
        }
    }

    private void EndFetch(RowFetch fetch, Exception? failure)
    {
        if (failure is System.IO.IOException)
        {
            NoteDiskError(fetch.Group, failure);
        }

        fetch.End(hasFailed: failure is not null, Now, _output);
        _toApply.Resume(fetch.Group);
    }

    private void LoseDamaged()
    {
        foreach (var group in _output.Damaged)
        {
            LoseRows(group, Core.Find(group)?.Damage);
        }

        _output.Damaged.Clear();
    }
}
