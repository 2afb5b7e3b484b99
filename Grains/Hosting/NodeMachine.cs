using System.Collections.Concurrent;
using System.Security.Cryptography;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Links;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.JobStore;
using TimeMachine.Storage.Legacy;
using TimeMachine.Storage.RaftLog;

namespace TimeMachine.Grains.Hosting;

/// <summary>
/// Runs a <see cref="NodeLoop"/> on a machine: real clocks, files and threads. Calls and results of other threads are
/// queued, and the thread that calls <see cref="Turn()"/> handles them.
/// </summary>
public sealed class NodeMachine : ILogWriterObserver, IBackground, IDisposable
{
    /// <summary>The maximum number of inputs in one turn, so that a flood of calls does not delay heartbeats.</summary>
    private const int InputsMax = 4_096;

    /// <summary>If the inputs take this long, the turn reads the links once more, in ms.</summary>
    private const int SlowInputsMs = 20;

    /// <summary>The node's thread writes this many small webhooks of a turn itself, which is cheaper than waking
    /// another thread. The thread pool writes the others, on all cores.</summary>
    private const int InlineWritesMax = 4;

    private const int InlineMetaBytesMax = 4 * 1024;

    private readonly Action<Exception> _fail;
    private readonly ConcurrentQueue<Action<NodeLoop>> _inputs = new();
    private readonly ConcurrentQueue<Action<NodeLoop>> _logInputs = new();
    private readonly NodeClock _clock;
    private readonly NodeDisk _disk;
    private readonly BackgroundThreads _checkpoints;
    private readonly BackgroundThreads _snapshots;
    private readonly BackgroundThreads _notes;
    private readonly BackgroundThreads _merges;
    private readonly FetchThreads _fetches;
    private readonly int _blockIdleSeconds;
    private readonly int _claimStepMs;
    private long _syncCount;
    private int _inlineWriteCount;
    private bool _hasTurned;
    private volatile bool _mayOutcomesWait;
    private MonoMs _turnDueAt = MonoMs.Never;

    /// <summary>The earliest deadline since the last turn. Some deadlines are relative to the current time, and would
    /// never be reached if each wait computed them again.</summary>
    private MonoMs _deadline;

    private long _pausedMs;

    /// <summary>Recovers the node from its disks. <paramref name="fail"/> is called on any thread for a fatal error,
    /// such as a failed sync, and must end the process.</summary>
    /// <exception cref="DirectoryInUseException">Another process uses one of the directories.</exception>
    /// <exception cref="InvalidDataException">The disk belongs to another node, or it holds the only copy of data that
    /// cannot be read. Nothing was changed.</exception>
    /// <exception cref="DiskFullException">There is no room to start.</exception>
    public NodeMachine(
        NodeMachineOptions options, IFileSystem files, ILoopOutlets outlets, Action<Exception> fail, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(files);
        ArgumentNullException.ThrowIfNull(time);
        _fail = fail;
        _clock = new NodeClock(time);
        _claimStepMs = options.Node.Trigger.ClaimStepMs;
        _disk = new NodeDisk(options, files, this, RunLongMerge);
        _blockIdleSeconds = options.JobStore.BlockIdleSeconds;
        _merges = new BackgroundThreads("merges", count: 1, OnFailed);
        _fetches = new FetchThreads(options.JobStore.ReadsAtOnceMax, OnFailed);

        // The extra thread stands in for one whose checkpoint hangs.
        _checkpoints = new BackgroundThreads("checkpoints", options.Node.Checkpoints.AtOnceMax + 1, OnFailed);
        _snapshots = new BackgroundThreads("snapshots", count: 1, OnFailed);
        _notes = new BackgroundThreads("notes", count: 1, OnFailed);
        var ports = new LoopPorts
        {
            Clock = _clock,
            Disk = _disk,
            Rows = _disk.Rows,
            Scrub = _disk,
            Growth = _disk,
            Background = this,
            Outlets = outlets,
        };
        try
        {
            Loop = new NodeLoop(
                OptionsOf(options), options.Observer is { } observer ? ports with { Observer = observer } : ports);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // The process may try to start again, so the locks and threads must not remain.
            EndThreads();
            _merges.Dispose();
            _disk.Dispose();
            throw;
        }
    }

    /// <summary>The loop, which belongs to the node's thread. Other threads may read only its identity and its route
    /// table.</summary>
    public NodeLoop Loop { get; }

    /// <summary>How often the log was synced. Thread-safe.</summary>
    public long SyncCount => Interlocked.Read(ref _syncCount);

    /// <summary>The cache and the counters of the job stores.</summary>
    public StoreResources Stores => _disk.Stores;

    /// <summary>False if <see cref="Wait"/> has only reached its time limit, and the node may continue to sleep.
    /// </summary>
    internal bool IsTurnDue => HasInputs || Loop.Now >= _deadline || !Loop.MaySleepOn();

    internal SlowTurns SlowTurns { get; } = new();

    internal SlowSyncs SlowSyncs { get; } = new();

    /// <summary>Wakes the node's thread, and lets it read the peer links between its turns.</summary>
    internal SocketWatch Watch { get; } = new();

    /// <summary>Queues an action for the node's thread. Thread-safe.</summary>
    public void Post(Action input) => Post(_inputs, _ => input());

    /// <summary>Queues an action that uses the loop on the node's thread. Thread-safe.</summary>
    internal void Post(Action<NodeLoop> input) => Post(_inputs, input);

    private void Post(ConcurrentQueue<Action<NodeLoop>> inputs, Action<NodeLoop> input)
    {
        inputs.Enqueue(input);
        Watch.Set();
    }

    /// <summary>Runs one iteration of the event loop; blocks up to <paramref name="waitMsMax"/> ms when idle.</summary>
    public void Turn(int waitMsMax)
    {
        Turn();
        Wait(waitMsMax);
    }

    /// <summary>Runs one iteration of the event loop.</summary>
    public void Turn()
    {
        var (begun, pausedBefore) = (Loop.Now, PausedMs);
        var lateMs = Math.Max(0, begun - _turnDueAt);
        _inlineWriteCount = 0;

        // Inputs may read the due clock, which the first turn sets. So that turn takes no inputs.
        var left = _hasTurned ? InputsMax : 0;
        _hasTurned = true;
        TakeInputs(ref left);
        if (Loop.Now - begun >= SlowInputsMs)
        {
            // Heartbeats may have arrived meanwhile. If they stayed unread, their senders would seem to be down.
            Watch.Wait(TimeSpan.Zero);
            TakeInputs(ref left);
        }

        // The inputs have written late jobs. Jobs that have waited for their time get a separate budget.
        _inlineWriteCount = 0;
        var (inputsMs, times, paused) = (Loop.Now - begun, Loop.Turn(), PausedMs);
        _fetches.Wake();
        Stores.Blocks.ReleaseIdle((int)(begun.Value / 1_000), _blockIdleSeconds);

        // A collection during the sleep matters only if it has delayed this turn.
        SlowTurns.Add(lateMs, inputsMs, times, paused - pausedBefore + Math.Min(lateMs, pausedBefore - _pausedMs));
        _turnDueAt = MonoMs.Never;
        _deadline = MonoMs.Never;
        _pausedMs = paused;
    }

    public void OnSynced(long batch)
    {
        Interlocked.Increment(ref _syncCount);
        var syncedAt = _clock.Now;
        Post(_logInputs, loop =>
        {
            SlowSyncs.Add(loop.Core.Engine.UnsyncedMs(syncedAt));
            loop.OnSynced(batch, syncedAt);
        });
    }

    public void OnPrepared(int slot, bool isPrepared) =>
        Post(_logInputs, loop => loop.OnPrepared(slot, isPrepared));

    public void OnFailed(Exception error) => _fail(error);

    void IBackground.Run(BackgroundKind kind, Action work) =>
        (kind switch
        {
            BackgroundKind.Snapshots => _snapshots,
            BackgroundKind.Notes => _notes,
            BackgroundKind.Merges => _merges,
            _ => _checkpoints,
        }).Run(work);

    void IBackground.Fetch(FetchPriority priority, Action read) => _fetches.Add(priority, read);

    void IBackground.Fetch(GroupId group, FetchPriority priority, Action read) => _fetches.Add(priority, read, group);

    /// <summary>Returns the link through which a sender asks for permission and reports the outcome.</summary>
    public IAttemptLink LinkOf(in SendRequest attempt) =>
        new AttemptLink(this, attempt.Group, attempt.Claim, attempt.Content.Meta.Length);

    /// <summary>Returns whether the node's thread may write one more webhook in this turn.</summary>
    internal bool TryTakeInlineWrite(int metaBytes) =>
        metaBytes <= InlineMetaBytesMax && _inlineWriteCount++ < InlineWritesMax;

    /// <summary>Queues the outcome of an attempt. Thread-safe.</summary>
    /// <remarks>A success is not urgent unless a job waits for a connection. It does not wake the node's thread if the
    /// thread sleeps for at most one claim step, so it is proposed within two steps.</remarks>
    internal void PostOutcome(Action<NodeLoop> input, AttemptVerdict verdict)
    {
        _inputs.Enqueue(input);
        if (verdict != AttemptVerdict.Done || !_mayOutcomesWait)
        {
            Watch.Set();
        }
    }

    /// <summary>Ends the threads and closes the files. Writes that are not synced may be lost, as after a
    /// crash.</summary>
    public void Dispose()
    {
        EndThreads();

        // Closing the stores cancels their long merges.
        Loop.Dispose();
        _merges.Dispose();
        _disk.Dispose();
    }

    internal static NodeLoopOptions OptionsOf(NodeMachineOptions options) => new()
    {
        Self = options.Self,
        DataDirectory = options.DataDirectory,
        LogDirectory = options.LogDirectory,
        RepairCommand = options.RepairCommand,
        Log = options.Log,
        Node = Migration.WithOldRules(options.Node),
        Formation = options.Forms ? identity => AloneIn(options, identity) : null,
        NewTag = BitConverter.ToUInt32(RandomNumberGenerator.GetBytes(sizeof(uint))) | 1,
        Known = options.Known,
        Generations = options.Generations,
        Seed = options.Seed,
    };

    /// <summary>Lists every group with this node as its only voter.</summary>
    private static IEnumerable<FirstReplica> AloneIn(NodeMachineOptions options, NodeIdentity identity)
    {
        for (var number = 0; number <= options.Node.VNodeCount; number++)
        {
            var replica = identity.Replica((uint)number + 1);
            var voter = new Member(replica, options.Self, MemberKind.Voter);
            yield return new FirstReplica(new GroupId(number), replica, new Configuration([voter]));
        }
    }

    private void RunLongMerge(Action merge) => _merges.Run(merge);

    private void TakeInputs(ref int left)
    {
        // Sync reports go first: replicas on other nodes wait for them.
        while (_logInputs.TryDequeue(out var synced))
        {
            synced(Loop);
        }

        for (; left > 0 && _inputs.TryDequeue(out var input); left--)
        {
            input(Loop);
        }
    }

    private void EndThreads()
    {
        Watch.Dispose();
        _fetches.Dispose();
        _snapshots.Dispose();
        _notes.Dispose();
        _checkpoints.Dispose();
        _disk.EndWriting();
    }

    private static long PausedMs => (long)GC.GetTotalPauseDuration().TotalMilliseconds;

    private bool HasInputs => !_inputs.IsEmpty || !_logInputs.IsEmpty;

    /// <summary>Blocks until there is work for a turn, at most <paramref name="waitMsMax"/> ms.</summary>
    public void Wait(int waitMsMax)
    {
        var now = Loop.Now;
        _deadline = MonoMs.Min(_deadline, Loop.NextDeadline, now + _fetches.WakeWithinMs);
        var waitMs = Math.Clamp(_deadline - now, 0, waitMsMax);

        // The flag is set before the inputs are checked. An input that saw an old value is then already queued.
        _mayOutcomesWait = waitMs <= _claimStepMs && Loop.Core.Trigger.QueuedCount == 0;
        Watch.Reset();
        if (HasInputs || Loop.HasWork)
        {
            // A busy node does not sleep, but it must read its links.
            Watch.Wait(TimeSpan.Zero);
            _deadline = now;
            return;
        }

        // Pings and replies are handled as they are read, and need no turn.
        _turnDueAt = now + waitMs;
        bool hasRead;
        do
        {
            hasRead = Watch.Wait(_clock.Until(_turnDueAt));
        }
        while (hasRead && !HasInputs && Loop.Now < _turnDueAt);
    }
}
