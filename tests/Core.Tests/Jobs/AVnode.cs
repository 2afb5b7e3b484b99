using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;
using TimeMachine.Simulation.Rows;

namespace TimeMachine.Core.Tests.Jobs;

/// <summary>One replica's state machine; checks the content hash after every entry.</summary>
internal sealed class AVnode
{
    public static readonly RouteKey Route = RouteKey.Of("shop", "billing");
    public static readonly RouteKey OtherRoute = RouteKey.Of("shop", "mail");

    private ulong _salts;

    public AVnode(JobOptions? options = null)
    {
        Options = options ?? new JobOptions();
        Machine = JobStateMachine.Load(Store, Options);
    }

    public JobOptions Options { get; }

    public MemoryRowStore Store { get; private set; } = new();

    public JobStateMachine Machine { get; private set; }

    public ApplyOutput Output { get; } = new();

    public UnixMs Now { get; set; } = new(1_800_000_000_000);

    /// <summary>The cluster's level, at which entries are written.</summary>
    public FeatureLevel Level { get; set; } = FeatureLevel.Newest;

    public ulong RequestCount { get; set; }

    public List<byte[]> Log { get; } = [];

    /// <summary>The number of the last command.</summary>
    public CommandNumber Last { get; private set; }

    public IReadOnlyList<JobEffect> Effects => Output.Effects;

    public static JobKey Key(string id) => JobKey.Of("shop", "invoices", id);

    public JobView? Get(string id) => Machine.Get(Key(id));

    public JobState? StateOf(string id) => Get(id)?.State;

    public RequestId NewRequest() => new(++RequestCount);

    public JobAnswer Apply(JobCommand command) => ApplyAll(command)[0];

    public List<JobAnswer> ApplyAll(params JobCommand[] commands)
    {
        var batch = new LevelBatch { Level = Level };
        foreach (var command in commands)
        {
            Assert.True(batch.TryAdd(command));
        }

        Log.Add(batch.Payload.ToArray());
        Output.Clear();
        Machine.Apply(Machine.Applied + 1, new Term(1), EntryKind.Commands, Log[^1], Output);
        Last = CommandNumber.At(Machine.Applied, commands.Length - 1);
        Assert.Equal(Machine.RecomputeContentHash(), Machine.ContentHash);
        return Output.Answers.ConvertAll(answer => answer.Answer);
    }

    /// <summary>Checkpoints, and goes on from what the rows alone hold.</summary>
    public void Restart() => Restart(change: null);

    /// <summary>Restarts, and lets a test change the rows of the checkpoint first.</summary>
    public void Restart(Action<IRowStore>? change)
    {
        var before = Machine;
        Machine.WriteCheckpoint();
        change?.Invoke(Store);
        Store = Store.Clone();
        Machine = JobStateMachine.Load(Store, Options);
        Assert.Equal(before.ContentHash, Machine.ContentHash);
        Assert.Equal(before.Applied, Machine.Applied);
    }

    public void Purge()
    {
        var filter = Machine.PurgeFilter;
        Store.Purge((key, value) => filter.IsBelowFloor(key.Span, value.Span));
    }

    public CreateJob CreateOf(string id, long delayMs = 0, string meta = "m", RouteKey? route = null) =>
        (CreateJob)CommandOf(JobRequestKind.Create, id, delayMs, meta, route);

    public UpsertJob UpsertOf(string id, long delayMs = 0, CommandNumber? ifMatch = null) =>
        (UpsertJob)CommandOf(JobRequestKind.Upsert, id, delayMs) with { IfMatch = ifMatch };

    public ClientCommand AskOf(JobCommandKind kind, string id, long delayMs = 0) =>
        CommandOf(Enum.Parse<JobRequestKind>(kind.ToString()), id, delayMs);

    private ClientCommand CommandOf(
        JobRequestKind kind, string id, long delayMs, string meta = "m", RouteKey? route = null)
    {
        var request = new JobRequest
        {
            Kind = kind,
            Key = Key(id),
            RequestId = NewRequest(),
            TriggerTime = Now + delayMs,
            Content = new JobContent { Route = route ?? Route, Meta = System.Text.Encoding.UTF8.GetBytes(meta) },
        };
        return (ClientCommand)request.ToCommand(Now, salt: ++_salts, routeRevision: default);
    }

    public ClaimJob ClaimOf(
        string id, DeliveryMode mode = DeliveryMode.AtLeastOnce, CommandNumber supersedes = default)
    {
        var view = Get(id);
        return new ClaimJob
        {
            Time = Now,
            Key = Key(id),
            Version = view?.Version ?? default,
            Attempt = (view?.AttemptCount ?? 0) + 1,
            Route = view?.Content.Route ?? Route,
            RouteRevision = new CommandNumber(7),
            Mode = mode,
            TimeoutMs = 10_000,
            AttemptsMax = 3,
            RetryForMs = 3_600_000,
            Due = view?.Due ?? Now,
            SendBy = Now + 1_000,
            Supersedes = supersedes,
        };
    }

    public RecordOutcome OutcomeOf(
        string id, CommandNumber claim, OutcomeKind outcome, bool wroteNothing = false) => new()
        {
            Time = Now,
            Key = Key(id),
            Version = Get(id)?.Version ?? default,
            Claim = claim,
            Outcome = outcome,
            At = Now,
            HttpStatus = outcome == OutcomeKind.Complete ? (ushort)200 : (ushort)500,
            Error = outcome == OutcomeKind.Complete ? AttemptError.None : AttemptError.Status,
            DurationMs = 12,
            Due = Now + 5_000,
            WroteNothing = wroteNothing,
        };

    public CommandNumber Create(string id, long delayMs = 0)
    {
        Assert.Equal(ErrorCode.None, Apply(CreateOf(id, delayMs)).Code);
        return Last;
    }

    public CommandNumber Claim(string id, DeliveryMode mode = DeliveryMode.AtLeastOnce)
    {
        Assert.Equal(ErrorCode.None, Apply(ClaimOf(id, mode)).Code);
        return Last;
    }

    public JobAnswer Resolve(string id, CommandNumber claim, OutcomeKind outcome, bool wroteNothing = false) =>
        Apply(OutcomeOf(id, claim, outcome, wroteNothing));

    public JobAnswer Ask(JobCommandKind kind, string id) => Apply(AskOf(kind, id));

    public JobAnswer OnVersion(JobCommandKind kind, string id, bool flag = false)
    {
        VersionCommand command = kind switch
        {
            JobCommandKind.Expire => new ExpireJob(),
            JobCommandKind.RouteGone => new EndJobWithoutRoute(),
            JobCommandKind.Refile => new RefileJob { ToBacklog = flag },
            _ => throw new ArgumentOutOfRangeException(nameof(kind)),
        };
        return Apply(command with { Time = Now, Key = Key(id), Version = Get(id)?.Version ?? default });
    }

    public JobAnswer AdvanceDueFloor(UnixMs floor, LogIndex asOf) => Apply(new AdvanceDueFloor
    { Time = Now, Floor = floor, AsOf = asOf });

    public JobAnswer AdvanceFinishedFloor(UnixMs floor, UnixMs deadFloor) => Apply(new AdvanceFinishedFloor
    { Time = Now, Floor = floor, DeadFloor = deadFloor });

    public List<string> Due(UnixMs? before = null)
    {
        var found = new List<DueJob>();
        var from = new DuePosition(Machine.DueFloor, default);
        var to = before ?? (Now + 1_000_000_000);
        while (from.Due < to)
        {
            from = Machine.ScanDue(from, to, 3, found, out _);
        }

        return found.ConvertAll(job => job.Key.Id);
    }

    public List<string> Backlog(RouteKey route)
    {
        var found = new List<DueJob>();
        for (DuePosition? from = default(DuePosition); from is { } position;)
        {
            from = Machine.ScanBacklog(route, position, 3, found, out _);
        }

        return found.ConvertAll(job => job.Key.Id);
    }
}
