// Compiled against the core of this release by record_data.py. Applies random commands to its two state machines, and
// writes each entry, and all rows after every hundredth entry. OldRulesTests replays them with today's code.
using System.IO.Compression;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Primitives;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;
using TimeMachine.Core.Routes;
using TimeMachine.Core.SystemGroup;

var random = new Random(1);
var now = 1_800_000_000_000;
var views = new Dictionary<JobKey, JobEffect>();
var claims = new Dictionary<JobKey, JobEffect>();
var usedIds = new List<RequestId> { RequestId.None };
using var file = new BinaryWriter(new GZipStream(File.Create(args[0]), CompressionLevel.SmallestSize));

var jobRows = new MemoryRowStore();
var jobs = JobStateMachine.Load(jobRows, new JobOptions());
Record(jobs, jobRows, 4_000, () =>
{
    var batch = new CommandBatch();
    for (var count = random.Next(1, 4); count > 0; count--)
    {
        batch.TryAdd(NextJobCommand());
    }

    return batch.Payload.ToArray();
});

var systemRows = new MemoryRowStore();
var system = SystemStateMachine.Load(systemRows, new SystemOptions());
Record(system, systemRows, 600, () => SystemCommandCodec.Encode(NextSystemCommand()));

void Record(IStateMachine machine, MemoryRowStore store, int entryCount, Func<byte[]> next)
{
    file.Write(entryCount);
    for (var index = 1; index <= entryCount; index++)
    {
        var (payload, output, rows) = (next(), new ApplyOutput(), new List<StoredRow>());
        machine.Apply(new LogIndex(index), new Term(1), EntryKind.Commands, payload, output);
        output.Effects.FindAll(e => e.Kind == JobEffectKind.Armed).ForEach(e => views[e.Key] = e);
        output.Effects.FindAll(e => e.Kind == JobEffectKind.Claimed).ForEach(e => claims[e.Key] = e);
        Write(payload);
        if (index % 100 == 0)
        {
            machine.WriteCheckpoint();
            store.Scan([], [0xFF], int.MaxValue, rows);
        }

        file.Write(rows.Count);
        foreach (var row in rows)
        {
            Write(row.Key.Span);
            Write(row.Value.Span);
        }
    }
}

void Write(ReadOnlySpan<byte> bytes)
{
    file.Write(bytes.Length);
    file.Write(bytes);
}

T Pick<T>(params T[] values) => values[random.Next(values.Length)];

bool OneIn(int count) => random.Next(count) == 0;

// Some timestamps are behind, as those of a new leader can be.
UnixMs NextTime() => new((now += OneIn(150) ? 200_000 : random.Next(300)) - (OneIn(6) ? random.Next(3_000) : 0));

RequestId NextId()
{
    usedIds.Add(OneIn(8) ? usedIds[^Math.Min(usedIds.Count, random.Next(1, 9))]
        : OneIn(20) ? RequestId.Of(usedIds[^1].Key, (ulong)random.Next() << 1)
        : RequestId.Of((ulong)random.Next(), (ulong)random.Next()));
    return usedIds[^1];
}

JobCommand NextJobCommand()
{
    // The first job is changed so often that its list of requests fills up.
    var isFlood = jobs.Applied.Value is > 1_000 and < 1_200;
    var key = JobKey.Of(Pick("shop", "games"), "c", $"job-{random.Next(12)}");
    key = isFlood ? JobKey.Of("shop", "c", "flooded") : key;
    var (view, claim, time) = (views.GetValueOrDefault(key), claims.GetValueOrDefault(key), NextTime());
    var kind = isFlood ? Pick(2, 2, 2, 3) : Pick(1, 1, 2, 2, 3, 4, 5, 5, 6, 6, 6, 6, 6, 6, 7, 7, 7, 7, 7, 8, 9, 10);
    var isOpen = jobs.OpenClaims.Any(open => open.Key == key);
    return new JobCommand
    {
        Kind = (JobCommandKind)(OneIn(25) ? random.Next(11, 14) : kind),
        RequestId = kind <= 5 ? NextId() : RequestId.None,
        Time = isFlood ? jobs.LogTime : time,
        Key = key,
        Version = OneIn(20) ? claim.Version : view.Version,
        TriggerTime = OneIn(40) ? default : time + random.Next(-4_000, 4_000),
        Route = RouteKey.Of(key.Database, Pick("a", "b")),
        RouteRevision = new CommandNumber(jobs.Applied.Value - random.Next(60)),
        RouteCreated = new CommandNumber(OneIn(15) ? jobs.Applied.Value : 0),
        Mode = (DeliveryMode)(kind == 6 ? Pick(0, 1, 1, 1, 1, 2, 2) : Pick(0, 0, 0, 1, 2)),
        Meta = new byte[] { (byte)('0' + random.Next(10)) },
        Trace = OneIn(4) ? new TraceContext(7, 8, 1) : default,
        ExpireAfterMs = OneIn(3) ? random.Next(20_000) : 0,
        Sameness = (UInt128)random.Next(3),
        IfMatch = OneIn(4) ? Pick(view.Version, view.Version, new CommandNumber(-1), claim.Version) : null,
        Attempt = (isOpen ? claim.Attempt : view.AttemptCount) + (OneIn(15) ? 2 : 1),
        TimeoutMs = 1_000,
        AttemptsMax = Pick(2, 100),
        Due = kind == 6 ? view.Due : time + random.Next(-2_000, 2_000),
        SendBy = time + 500,
        Claim = kind == 7 || isOpen || OneIn(20) ? claim.Claim : CommandNumber.None,
        Outcome = (OutcomeKind)Pick(1, 2, 2, 2, 2, 3, 4, 5, 6),
        At = time - random.Next(100),
        HttpStatus = (ushort)Pick(0, 200, 500),
        Error = (AttemptError)random.Next(8),
        DurationMs = random.Next(100),
        Flag = OneIn(2),
        Floor = time + random.Next(-90_000, 9_000),
        DeadFloor = time - random.Next(300_000),
        AsOf = new LogIndex(jobs.Applied.Value + 1 - random.Next(20)),
    };
}

SystemCommand NextSystemCommand()
{
    var key = RouteKey.Of("shop", $"route-{random.Next(4)}");
    var revision = system.Routes.TryGet(key, out var present) ? present.Revision : default;
    var kind = (SystemCommandKind)Pick(1, 1, 1, 2, 2, 3, 4, 5, 6, 7, 8, 9);
    return new SystemCommand
    {
        Kind = kind,
        RequestId = kind == SystemCommandKind.GrantLeases ? RequestId.None : NextId(),
        Time = NextTime(),
        Key = key,
        Route = new Route
        {
            Key = key,
            WebhookUrl = "https://shop.example/hook",
            AttemptsMax = Pick(10, 1_000),
            Concurrency = 8,
            Secrets = OneIn(2) ? [] : [new byte[24]],
        },
        IfMatch = Pick<CommandNumber?>(null, null, revision, revision, revision, new CommandNumber(-1)),
        IsForced = OneIn(2),
        UnfinishedCount = random.Next(2),
        Name = $"node{random.Next(4)}",
        Incarnation = (ulong)random.Next(1, 3),
        SilentMs = Pick(0, 20_000),
        Grant = system.Applied.Value,
        Leases = [new LeaseChange(key, new NodeId(1), 1, random.Next(4), 0)],
    };
}
