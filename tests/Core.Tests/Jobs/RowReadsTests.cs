using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;
using TimeMachine.Simulation.Rows;

namespace TimeMachine.Core.Tests.Jobs;

/// <summary>Which rows a job's way reads: those by id lie anywhere on the disk, those in due order side by side.
/// </summary>
public sealed class RowReadsTests
{
    private readonly CountingStore _store = new();
    private readonly JobStateMachine _machine;
    private readonly ApplyOutput _output = new();
    private CommandNumber _last;

    public RowReadsTests() => _machine = JobStateMachine.Load(_store, new JobOptions());

    [Fact]
    public void Scan_claim_and_outcome_read_nothing_by_id()
    {
        Apply(Create("a"));
        _store.ReadsById = 0;
        var due = new List<DueJob>();
        _machine.ScanDue(default, new UnixMs(2_000_000), 10, due, out _);

        Apply(Claim(Assert.Single(due)));
        Apply(Complete(due[0], _last));

        Assert.Equal(JobState.Delivered, _output.Answers[0].Answer.State);
        Assert.Equal(0, _store.ReadsById);
    }

    [Fact]
    public void A_claim_that_names_another_due_time_finds_the_job_all_the_same()
    {
        Apply(Create("a"));
        var due = new List<DueJob>();
        _machine.ScanDue(default, new UnixMs(2_000_000), 10, due, out _);

        Apply(Claim(due[0] with { Due = due[0].Due - 1 }));

        Assert.Equal(JobState.Claimed, _output.Answers[0].Answer.State);
    }

    [Fact]
    public void A_scan_counts_the_row_of_a_claimed_job()
    {
        Apply(Create("a"));
        var due = new List<DueJob>();
        _machine.ScanDue(default, new UnixMs(2_000_000), 10, due, out _);
        Apply(Claim(due[0]));
        due.Clear();

        _machine.ScanDue(default, new UnixMs(2_000_000), 10, due, out var rowCount);

        Assert.Equal((0, 1), (due.Count, rowCount));
    }

    [Fact]
    public void A_job_that_moves_or_ends_leaves_no_row_behind()
    {
        Apply(Create("a"));
        Apply(new UpsertJob { Key = Key("a"), TriggerTime = new UnixMs(1_500_000), Content = Create("a").Content });
        Apply(Create("b"));
        Apply(new CancelJob { Time = new UnixMs(1_000), Key = Key("b") });

        var due = new List<DueJob>();
        _machine.ScanDue(default, new UnixMs(2_000_000), 10, due, out _);

        Assert.Equal(new UnixMs(1_500_000), Assert.Single(due).Due);
        Assert.Equal(_machine.ContentHash, _machine.RecomputeContentHash());
    }

    private static JobKey Key(string id) => JobKey.Of("db", "jobs", id);

    private static CreateJob Create(string id) => new()
    {
        Time = new UnixMs(1_000),
        Key = Key(id),
        TriggerTime = new UnixMs(1_000_000),
        Content = new JobContent { Route = RouteKey.Of("db", "hook"), Meta = "m"u8.ToArray() },
        RouteRevision = new CommandNumber(1),
    };

    private static ClaimJob Claim(DueJob job) => new()
    {
        Time = new UnixMs(1_000_000),
        Key = job.Key,
        Version = job.Version,
        Due = job.Due,
        Attempt = 1,
        Route = job.Route,
        RouteRevision = new CommandNumber(1),
        Mode = DeliveryMode.AtLeastOnce,
        TimeoutMs = 1_000,
        AttemptsMax = 3,
        RetryForMs = 3_600_000,
    };

    private static RecordOutcome Complete(DueJob job, CommandNumber claim) => new()
    {
        Time = new UnixMs(1_000_010),
        Key = job.Key,
        Version = job.Version,
        Claim = claim,
        Outcome = OutcomeKind.Complete,
        At = new UnixMs(1_000_005),
        HttpStatus = 200,
    };

    private void Apply(JobCommand command)
    {
        var batch = new CommandBatch();
        Assert.True(batch.TryAdd(command));
        _output.Clear();
        var index = _machine.Applied + 1;
        _machine.Apply(index, new Term(1), EntryKind.Commands, batch.Payload.ToArray(), _output);
        _last = CommandNumber.At(index, 0);
    }

    private sealed class CountingStore : IRowStore
    {
        private readonly MemoryRowStore _rows = new();

        public int ReadsById { get; set; }

        public long FreshBytes => _rows.FreshBytes;

        public bool TryGet(ReadOnlySpan<byte> key, out ReadOnlyMemory<byte> value)
        {
            ReadsById += key[0] == RowSpace.Jobs ? 1 : 0;
            return _rows.TryGet(key, out value);
        }

        public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => _rows.Put(key, value);

        public void Delete(ReadOnlySpan<byte> key) => _rows.Delete(key);

        public void Scan(ReadOnlySpan<byte> from, ReadOnlySpan<byte> toExclusive, int rowsMax, List<StoredRow> into) =>
            _rows.Scan(from, toExclusive, rowsMax, into);
    }
}
