using Microsoft.Extensions.Logging.Abstractions;
using TimeMachine.Core.Engine;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Log;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Core.Primitives;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Lifecycle;
using TimeMachine.Grains.TimeZones;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.JobStore;
using TimeMachine.Testing.Node;

namespace TimeMachine.Api.Tests.Erasure;

/// <summary>A node of a <see cref="DiskCluster"/>. It writes the product's log, job stores and history to files in
/// memory, and has no thread.</summary>
internal sealed class DiskNode : ILoopOutlets, IBackground, IScrubDisk, IDisposable
{
    private const int Kib = 1024;

    private readonly Queue<Action<NodeLoop>> _inputs = new();
    private readonly DiskCluster _cluster;
    private readonly MemoryDisk _disk;
    private readonly RouteWatch _routes;
    private readonly HistoryLoop _history;

    public DiskNode(DiskCluster cluster, int number, ulong seed)
    {
        var settings = new NodeServiceOptions
        {
            Node = new NodeSettings { DataDirectory = DataDirectory },
            JobStore = new JobStoreOptions { ErasureDays = DiskCluster.ErasureDays, SegmentKibMin = 4 },
        };
        var options = OptionsOf(number, seed, settings.JobStore);
        _cluster = cluster;
        _disk = new MemoryDisk(Files, options, _inputs.Enqueue);
        Recent = new RecentAttempts(cluster.Time);
        _routes = new RouteWatch(Recent);
        _history = new HistoryLoop(Recent, settings, cluster.Time, NullLogger<HistoryLoop>.Instance)
        {
            Files = Files,
        };
        Loop = new NodeLoop(options, new LoopPorts
        {
            Clock = new SteppedClock(cluster.Time),
            Disk = _disk,
            Rows = new RowDisk(Files, DataDirectory, settings.JobStore),
            Scrub = this,
            Background = this,
            Outlets = this,
        });
        _routes.Begin(Core.Routes);
    }

    public static string Root { get; } = Path.GetFullPath("node");

    public MemoryFileSystem Files { get; } = new();

    public NodeLoop Loop { get; }

    public NodeCore Core => Loop.Core;

    public RecentAttempts Recent { get; }

    /// <summary>The value of <c>timemachine_erasure_age_seconds</c>.</summary>
    public TimeSpan ErasureAge => TimeSpan.FromMilliseconds(Math.Max(Loop.Passes.ErasureAgeMs, _history.ErasureAgeMs));

    public bool HasWork => _inputs.Count > 0 || Loop.HasWork;

    private static string DataDirectory => Path.Combine(Root, "data");

    public void Post(Action<NodeLoop> input) => _inputs.Enqueue(input);

    public void Turn()
    {
        while (_inputs.TryDequeue(out var input))
        {
            input(Loop);
        }

        Loop.Turn();
    }

    public void KeepHistory()
    {
        _routes.NoteChanges(Core.Routes);
        _history.Step(Core.Routes);
    }

    public void End(OpenAttempt attempt, AttemptResult result)
    {
        Recent.Add(attempt.Request.Route.Key, attempt.Request.Key, result, latenessMs: 0);
        Core.Trigger.OnAttemptEnded(attempt.Group, attempt.Claim, result, Loop.Now);
    }

    public void Dispose()
    {
        Loop.Dispose();
        _disk.Dispose();
    }

    void ILoopOutlets.SendBatch(in PeerBatch batch)
    {
        var bytes = batch.Bytes.ToArray();
        _cluster[batch.Peer].Post(loop => loop.TakeBatch(bytes));
    }

    void ILoopOutlets.SendMessage(in NodeEnvelope message)
    {
        var bytes = message.Bytes;
        _cluster[message.To].Post(loop => loop.TakeMessage(bytes));
    }

    void ILoopOutlets.BeginAttempt(in SendRequest attempt)
    {
        var open = new OpenAttempt(attempt, allowed => Post(_ => End(allowed, DiskCluster.ResultOf(allowed.Request))));
        Post(loop => loop.AskToWrite(open));
    }

    void ILoopOutlets.Answer(in CallAnswer answer) => _cluster.Answers[answer.Token] = answer.Answer;

    void ILoopOutlets.Record(List<WorkerAttempt> attempts)
    {
        foreach (var attempt in attempts)
        {
            if (attempt.Result is { } result)
            {
                Recent.Add(attempt.Route, attempt.Key, result, attempt.LatenessMs);
            }
        }
    }

    void ILoopOutlets.RecordExpiries(List<JobKey> jobs) => jobs.ForEach(Recent.AddExpiry);

    void IBackground.Run(BackgroundKind kind, Action work) => Post(_ => work());

    void IBackground.Fetch(FetchPriority priority, Action read) => Post(_ => read());

    void IBackground.Post(Action input) => Post(_ => input());

    byte[]? IScrubDisk.ReadProgress() => ScrubFile.Read(Files, DataDirectory);

    void IScrubDisk.WriteProgress(byte[] progress) => ScrubFile.Write(Files, DataDirectory, progress);

    bool IScrubDisk.TryReadLog(in LogLocation location, Span<byte> into) => _disk.TryRead(location, into);

    void IScrubDisk.WipeSlot(int slot) => _disk.Log.Wipe(slot);

    private static NodeLoopOptions OptionsOf(int number, ulong seed, JobStoreOptions store)
    {
        var log = new LogOptions
        {
            SegmentBytes = 256 * Kib,
            SlotsMax = 16,
            ReserveBytes = 256 * Kib,
            BatchBytesMax = 128 * Kib,
        };
        var machine = new NodeMachineOptions
        {
            Self = new NodeId(number),
            DataDirectory = DataDirectory,
            LogDirectory = Path.Combine(Root, "raft"),
            Log = log,
            Node = new NodeOptions
            {
                VNodeCount = 1,
                TimeZones = TimeZoneData.BuiltIn,
                SkipsTime = true,
                Engine = new EngineOptions { PayloadBytesMax = log.PayloadBytesMax },

                // Frequent checkpoints put the intermediate states into segments too.
                Checkpoints = new CheckpointOptions { EntriesMax = 8 + (int)(seed % 8) },
                Scrub = store.ToScrubOptions(),
            },
            Forms = number == 1,
            Seed = seed,
        };
        return NodeMachine.OptionsOf(machine) with { NewTag = (uint)number };
    }
}
