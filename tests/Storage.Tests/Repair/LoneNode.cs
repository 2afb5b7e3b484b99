using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Log;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Simulation.Files;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.JobStore;
using TimeMachine.Storage.Legacy;
using TimeMachine.Storage.RaftLog;
using TimeMachine.Storage.Repair;

namespace TimeMachine.Storage.Tests.Repair;

/// <summary>Writes the directories of a node with one vnode, entry by entry, and opens them as a node does.</summary>
internal sealed class LoneNode : IDisposable
{
    public const string Data = "/data";
    public const string Log = "/raft";
    public static readonly RouteKey Route = RouteKey.Of("shop", "hook");
    public static readonly UnixMs Now = new(1_800_000_000_000);
    public static readonly GroupId VNode = new(1);
    private const long HourMs = 3_600_000;
    private static readonly Term FirstTerm = new(1);
    private static readonly NodeIdentity Identity = new(7, IsFormed: true);
    private static readonly JobStoreOptions Stores = new() { SegmentKibMin = 1, MergeSegmentsMin = 6 };

    private static readonly LogOptions LogSizes = new()
    {
        LogId = Identity.Tag,
        SegmentBytes = 256 * 1024,
        ReserveBytes = 256 * 1024,
    };

    private readonly Dictionary<GroupId, Written> _groups = [];
    private readonly List<IDisposable> _open = [];
    private SplitMix64 _draw = new(1);

    public LoneNode()
    {
        Add(GroupId.System, static rows => SystemStateMachine.Load(rows, new SystemOptions()));
        Add(VNode, static rows => JobStateMachine.Load(rows, new JobOptions()));
        var route = new Route { Key = Route, WebhookUrl = "http://recipient.test/" };
        Append(GroupId.System, SystemCommandCodec.Encode(new PutRoute { Route = route, Time = Now }));
        Checkpoint(GroupId.System);
    }

    public static RepairOptions Options { get; } = new()
    {
        DataDirectory = Data,
        LogDirectory = Log,
        Log = LogSizes,
        JobStore = Stores,
        Now = Now + 60_000,
    };

    public SimFileSystem Files { get; } = new();

    private JobStateMachine Jobs => (JobStateMachine)_groups[VNode].Machine;

    public static JobKey KeyOf(string id) => JobKey.Of("shop", "orders", id);

    public static string StoreOf(GroupId group) => $"{Data}/store/{group.Value}-{ReplicaOf(group).Value:x16}";

    /// <summary>Creates a job whose meta cannot be compressed, and begins with a hash of its id.</summary>
    public void Create(string id, long delayMs = HourMs)
    {
        var noise = Enumerable.Range(0, 100).Select(_ => (byte)_draw.Next());
        Apply(new CreateJob
        {
            Key = KeyOf(id),
            Salt = _draw.Next(),
            Fingerprint = _draw.Next(),
            TriggerTime = Now + delayMs,
            RouteRevision = CommandNumber.At(new LogIndex(1), 0),
            Content = new JobContent { Route = Route, Meta = (byte[])[.. MarkOf(id), .. noise] },
        });
    }

    public void Cancel(string id) => Apply(new CancelJob { Key = KeyOf(id) });

    public void Change(SystemCommand command) =>
        Append(GroupId.System, SystemCommandCodec.Encode(command with { Time = Now }));

    public CommandNumber Claim(string id)
    {
        Apply(new ClaimJob
        {
            Key = KeyOf(id),
            Version = Jobs.Get(KeyOf(id))!.Version,
            Attempt = Jobs.Get(KeyOf(id))!.AttemptCount + 1,
            Route = Route,
            Mode = DeliveryMode.AtLeastOnce,
            AttemptsMax = 3,
            RetryForMs = HourMs,
            Due = Now,
        });
        return Jobs.OpenClaims[^1].Number;
    }

    public void Settle(string id, CommandNumber claim, OutcomeKind outcome) => Apply(new RecordOutcome
    {
        Key = KeyOf(id),
        Version = Jobs.Get(KeyOf(id))!.Version,
        Claim = claim,
        Outcome = outcome,
        At = Now,
    });

    /// <summary>Writes a new segment. The log then drops its entries, unless it keeps them.</summary>
    public void Checkpoint(GroupId group, bool keepsEntries = false)
    {
        var written = _groups[group];
        written.Machine.WriteCheckpoint();
        new AppliedPoint(written.Machine.Applied, FirstTerm, ConfigurationOf(group), ReplicaOf(group))
            .Write(written.Store.Rows);
        written.Store.BeginCheckpoint(written.Machine.Applied, default, long.MaxValue);
        written.Store.RunCheckpoint();
        written.Store.EndCheckpoint();
        if (!keepsEntries)
        {
            written.Entries.Clear();
        }
    }

    /// <summary>Writes the log and the identity, and closes the files.</summary>
    /// <returns>The vnode's content hash.</returns>
    public UInt128 Stop()
    {
        var hash = Jobs.ContentHash;
        using (var log = new NewLog(Files, Log, LogSizes, FeatureLevel.Floor))
        {
            foreach (var (group, written) in _groups)
            {
                WriteLog(log, group, written);
            }

            IdentityFile.Write(Files, Data, Identity with { LogEpoch = log.Finish() });
        }

        Dispose();
        return hash;
    }

    public RepairReport Repair() => new NodeRepair(Files, Options).Run();

    public long NextBatch()
    {
        using var directory = LogDirectory.Open(Files, Log, LogSizes.SegmentBytes);
        using var images = directory.ReadImages();
        return LogRecovery.Recover(LogSizes, images.All, default).NextBatch;
    }

    /// <summary>Returns whether the log is the one that the identity names. Otherwise a node refuses to start.
    /// </summary>
    public bool CanStart()
    {
        using var directory = LogDirectory.Open(Files, Log, LogSizes.SegmentBytes);
        using var images = directory.ReadImages();
        var epoch = LogRecovery.Recover(LogSizes, images.All, default).NewestEpoch;
        return epoch >= IdentityFile.Read(Files, Data, out _)!.LogEpoch;
    }

    public JobStateMachine OpenJobs()
    {
        var jobs = Open(VNode, static rows => JobStateMachine.Load(rows, new JobOptions()));
        Assert.Equal(jobs.ContentHash, jobs.RecomputeContentHash());
        return jobs;
    }

    public SystemStateMachine OpenSystem() =>
        Open(GroupId.System, static rows => SystemStateMachine.Load(rows, new SystemOptions()));

    /// <summary>Returns the file of a group's newest segment, or of an older one.</summary>
    public string SegmentFile(GroupId group, string category = "data", int age = 0) => Files
        .Files($"{StoreOf(group)}/rows-1")
        .Where(path => path.EndsWith($".{category}.z", StringComparison.Ordinal))
        .OrderByDescending(static path => (path.Length, path))
        .ElementAt(age);

    /// <summary>Returns where a file has the meta of a job.</summary>
    public int OffsetOf(string path, string id)
    {
        var offset = Files.Content(path).AsSpan().IndexOf(MarkOf(id));
        Assert.True(offset >= 0, $"{path} does not have {id}.");
        return offset;
    }

    public void Overwrite(string path, long offset, int length = 16)
    {
        using var file = Files.Open(path, FileOpening.ReadWrite);
        file.Write(offset, Enumerable.Repeat((byte)0xA5, length).ToArray());
        file.Sync();
    }

    public void Dispose()
    {
        _open.ForEach(static store => store.Dispose());
        _open.Clear();
    }

    private static byte[] MarkOf(string id) => [.. System.IO.Hashing.XxHash128.Hash(KeyOf(id).Bytes)];

    private static ReplicaId ReplicaOf(GroupId group) => Identity.Replica((uint)group.Value + 1);

    private static Configuration ConfigurationOf(GroupId group) =>
        new([new Member(ReplicaOf(group), new NodeId(1), MemberKind.Voter)]);

    private static void WriteLog(NewLog log, GroupId group, Written written)
    {
        var last = written.Machine.Applied;
        var first = new LogIndex(last.Value - written.Entries.Count);
        var baseTerm = first == default ? default : FirstTerm;
        log.Add(to => to.StartGroup(group, ReplicaOf(group), first, baseTerm, ConfigurationOf(group).Encode()));
        foreach (var (number, payload) in written.Entries.Index())
        {
            log.Add(to => to.AppendEntry(group, first + number + 1, FirstTerm, (byte)EntryKind.Commands, payload));
        }

        log.Add(to => to.AppendHardState(group, FirstTerm, ReplicaOf(group), last));
    }

    private void Add(GroupId group, Func<IRowStore, IStateMachine> load)
    {
        var store = OpenStore(group);
        _groups[group] = new Written(store, load(store.Rows), []);
    }

    private ReplicaStore OpenStore(GroupId group)
    {
        var store = ReplicaStore.Open(Files, StoreOf(group), Stores);
        Files.SyncDirectory(Data);
        _open.Add(store);
        return store;
    }

    private T Open<T>(GroupId group, Func<IRowStore, T> load)
        where T : IStateMachine
    {
        Assert.True(CanStart());
        using var directory = LogDirectory.Open(Files, Log, LogSizes.SegmentBytes);
        using var images = directory.ReadImages();
        var log = LogRecovery.Recover(LogSizes, images.All, default).Groups.Single(found => found.Group == group);
        var rows = OpenStore(group).Rows;
        var judged = ReplicaRecovery.Judge(log, AppliedPoint.IsIn(rows) ? rows : null, new PayloadArena());
        Assert.Equal((ReplicaVerdict.Open, false), (judged.Verdict, judged.MustRestartLog));
        var machine = load(rows);
        foreach (var entry in log.Entries.Where(entry => entry.Index > machine.Applied))
        {
            machine.Apply(entry.Index, entry.Term, (EntryKind)entry.Kind, entry.Payload.ToArray(), new ApplyOutput());
        }

        return machine;
    }

    private void Apply(JobCommand command)
    {
        var batch = new CommandBatch();
        batch.TryAdd(command with { Time = Now });
        Append(VNode, batch.Payload.ToArray());
    }

    private void Append(GroupId group, byte[] payload)
    {
        var written = _groups[group];
        written.Machine.Apply(written.Machine.Applied + 1, FirstTerm, EntryKind.Commands, payload, new ApplyOutput());
        written.Entries.Add(payload);
    }

    private sealed record Written(ReplicaStore Store, IStateMachine Machine, List<byte[]> Entries);
}
