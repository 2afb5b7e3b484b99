using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Tests.Flow;
using TimeMachine.Core.Tests.Jobs;

namespace TimeMachine.Core.Tests.Node;

/// <summary>The jobs of one vnode in a backup, and what another vnode makes of them.</summary>
public sealed partial class JobRestoreTests
{
    private const long Hour = 3_600_000;
    private readonly AVnode _old = new();
    private readonly AVnode _new = new();
    private readonly RouteTable _routes = new();

    public JobRestoreTests()
    {
        // A restored job remembers the requests of the old cluster, so those of the new one need other ids.
        for (var i = 0; i < 1_000; i++)
        {
            _new.NewRequest();
        }
    }

    [Fact]
    public void A_restored_job_is_the_same_and_later_versions_are_higher()
    {
        Fill(100);
        _old.Create("a", Hour);

        Restore();

        Assert.Equal(WithoutLists(_old), WithoutLists(_new));
        Assert.Equal(_old.Get("a")!.Content.Meta.ToArray(), _new.Get("a")!.Content.Meta.ToArray());
        Assert.Equal(["a"], _new.Due());
        var moved = _new.Ask(JobCommandKind.Move, "a");
        Assert.True(moved.IsOk && moved.Version > _old.Last, moved.ToString());
    }

    [Fact]
    public void New_jobs_get_higher_versions_too_after_a_restart_and_where_no_job_was_restored()
    {
        Fill(100);
        var versions = PlanOf(_old).RequestsForVersions();

        Assert.True(Assert.Single(ApplyAll(versions)).IsOk);
        _new.Restart();

        Assert.True(_new.Apply(_new.CreateOf("b")).Version > _old.Last);
        Assert.Equal(7, (PlanOf(_old) with { VNodeCount = 7 }).RequestsForVersions().Count);
    }

    [Fact]
    public void A_kept_job_can_be_replayed_after_a_restore()
    {
        _old.Create("a");
        _old.Apply(_old.OutcomeOf("a", _old.Claim("a"), OutcomeKind.Complete) with { KeepsDelivered = true });

        Restore(PlanOf(_old));

        Assert.Equal(ErrorCode.None, _new.Ask(JobCommandKind.Replay, "a").Code);
    }

    [Theory]
    [InlineData(null, JobState.Dead)]
    [InlineData(Hour, null)]
    public void An_old_dead_job_is_restored_unless_its_database_has_a_retention(long? retentionMs, JobState? expected)
    {
        _old.Create("a");
        _old.Resolve("a", _old.Claim("a"), OutcomeKind.Dead);
        _routes.Databases.Put(new Database { Name = "shop", DeadRetentionMs = retentionMs });
        _new.Now += 1_000 * Hour;
        _new.AdvanceFinishedFloor(_new.Now - Hour, _new.Now - Hour);

        Restore();

        Assert.Equal(expected, _new.StateOf("a"));
        Assert.Equal(expected is null ? null : _old.Now, _new.Get("a")?.EndedAt);
    }

    [Fact]
    public void A_repeat_changes_nothing()
    {
        _old.Create("a", Hour);
        _old.Create("b", Hour);
        Restore();
        Assert.Equal(CancelResult.Won, _new.Ask(JobCommandKind.Cancel, "a").Cancel);
        var before = (_new.Get("a"), _new.Get("b"));

        Assert.Equal(0, Restore());

        Assert.Equal(before.Item1!.State, _new.Get("a")!.State);
        Assert.Equal(before.Item2!.Version, _new.Get("b")!.Version);
    }

    [Fact]
    public void A_cancelled_job_comes_back_if_the_operator_wants_it_with_a_new_version()
    {
        _old.Create("a", Hour);
        Restore();
        var cancelled = _new.Ask(JobCommandKind.Cancel, "a");

        Assert.Equal(1, Restore(PlanOf(_old) with { ReplacesCancelled = true }));

        Assert.Equal(JobState.Scheduled, _new.StateOf("a"));
        Assert.True(_new.Get("a")!.Version > cancelled.Version);
        Assert.Equal(["a"], _new.Due());
    }

    [Fact]
    public void The_old_cluster_may_have_sent_an_overdue_job()
    {
        _old.Create("due", 1_000);
        _old.Create("later", Hour);
        _new.Now += 2_000;

        Restore();

        Assert.Equal((JobState.Retrying, JobState.Scheduled), (_new.StateOf("due"), _new.StateOf("later")));
        Assert.Equal(AttemptError.LeaderLost, Assert.Single(_new.Get("due")!.Attempts).Error);
        Assert.Equal(CancelResult.Stopped, _new.Ask(JobCommandKind.Cancel, "due").Cancel);
        Assert.Equal(CancelResult.Won, _new.Ask(JobCommandKind.Cancel, "later").Cancel);
    }

    [Theory]
    [InlineData(DeliveryMode.AtMostOnce, DeliveryMode.AtLeastOnce)]
    [InlineData(DeliveryMode.RouteDefault, DeliveryMode.AtMostOnce)]
    public void An_overdue_job_that_may_be_sent_once_is_unknown(DeliveryMode ofJob, DeliveryMode ofRoute)
    {
        _routes.Put(new Route
        {
            Key = AVnode.Route,
            WebhookUrl = "http://a",
            Mode = ofRoute,
            Revision = new CommandNumber(1),
        });
        _old.Apply(_old.CreateOf("a", 1_000).With(mode: ofJob));
        _new.Now += 2_000;

        Restore();

        Assert.Equal(JobState.Unknown, _new.StateOf("a"));
        Assert.Equal("m"u8.ToArray(), _new.Get("a")!.Content.Meta.ToArray());
        Assert.Empty(_new.Due());
    }

    [Fact]
    public void A_job_with_an_open_attempt_counts_as_attempted()
    {
        _old.Create("a");
        _old.Claim("a");
        _new.Now = _old.Now - 10_000;

        Restore();

        Assert.Equal((JobState.Retrying, 1), (_new.StateOf("a"), _new.Get("a")!.AttemptCount));
    }

    [Theory]
    [InlineData("billing", JobState.Scheduled)]
    [InlineData("mail", JobState.Unknown)]
    public void A_job_whose_route_stayed_paused_is_not_attempted_unless_it_was_claimed(string paused, JobState state)
    {
        _old.Apply(_old.CreateOf("waiting", 1_000).With(mode: DeliveryMode.AtMostOnce));
        _old.Apply(_old.CreateOf("claimed").With(mode: DeliveryMode.AtMostOnce));
        _old.Claim("claimed", DeliveryMode.AtMostOnce);
        _new.Now += 2_000;

        Restore(PlanOf(_old) with { StayedPaused = new HashSet<RouteKey> { RouteKey.Of("shop", paused) } });

        Assert.Equal((state, JobState.Unknown), (_new.StateOf("waiting"), _new.StateOf("claimed")));
    }

    [Fact]
    public void Overdue_jobs_expire_if_the_operator_wants_it()
    {
        _old.Create("old", 1_000);
        _old.Create("newer", 3_000);
        _new.Now += 5_000;

        Restore(PlanOf(_old) with { ExpireBefore = _old.Now + 2_000 });

        Assert.Equal((JobState.Expired, JobState.Retrying), (_new.StateOf("old"), _new.StateOf("newer")));
        Assert.Equal(["newer"], _new.Due());
    }

    [Fact]
    public void A_repeated_request_gets_the_answer_of_the_old_cluster()
    {
        var create = _old.CreateOf("a", Hour);
        var first = _old.Apply(create);
        Restore();

        Assert.Equal(first.Version, _new.Apply(create).Version);
    }

    [Fact]
    public void An_overdue_job_that_may_be_sent_once_is_unknown_in_a_vnode_that_has_forgotten_older_jobs()
    {
        _old.Apply(_old.CreateOf("a", 1_000).With(mode: DeliveryMode.AtMostOnce));
        _new.Now += 2_000_000;
        _new.AdvanceFinishedFloor(_new.Now, _new.Now);

        Assert.Equal(1, Restore());

        Assert.Equal(JobState.Unknown, _new.StateOf("a"));
    }

    [Fact]
    public void A_job_that_was_cancelled_during_an_attempt_stays_cancelled()
    {
        _old.Create("a");
        _old.Claim("a");
        Assert.Equal(CancelResult.Stopped, _old.Ask(JobCommandKind.Cancel, "a").Cancel);

        Restore();

        Assert.Equal(JobState.Cancelled, _new.StateOf("a"));
        Assert.Empty(_new.Due());
    }

    /// <summary>A page can be forged, and its checksum be right. Whatever a row says, each replica goes on.</summary>
    [Theory, Extended]
    [InlineData(1)]
    [InlineData(2)]
    public void Forged_rows_are_refused_or_behave_like_others(ulong seed)
    {
        var draws = new SplitMix64(seed);
        _old.Create("a");
        _old.Resolve("a", _old.Claim("a"), OutcomeKind.Retry);
        var valid = Listed(_old).Single();
        var restored = 0;
        for (var i = 0; i < 2_000; i++)
        {
            var row = valid.Row.ToArray();
            for (var changes = 1 + (draws.Next() % 3); changes > 0; changes--)
            {
                row[draws.Next() % (ulong)row.Length] = (byte)draws.Next();
            }

            var id = $"forged-{i}";
            var page = BackupPage.Encode([valid with { Key = AVnode.Key(id), Row = row }]);
            if (BackupPage.TryRead(page, out var read) != ErrorCode.None)
            {
                continue;
            }

            restored += ApplyAll(PlanOf(_old).RequestsFor(read!)).Sum(answer => answer.RestoredCount);
            if (_new.StateOf(id) is JobState.Scheduled or JobState.Retrying)
            {
                _new.Now = _new.Get(id)!.Due > _new.Now ? _new.Get(id)!.Due : _new.Now;
                var claim = CommandNumber.At(_new.Apply(_new.ClaimOf(id)).Offset, 0);
                _new.Resolve(id, claim, OutcomeKind.Retry);
            }

            _new.Ask(JobCommandKind.Cancel, id);
        }

        Assert.InRange(restored, 20, 2_000);
        _new.Restart();
    }

    [Fact]
    public void A_finished_job_stays_finished()
    {
        _old.Create("a");
        _old.Resolve("a", _old.Claim("a"), OutcomeKind.Complete);

        Restore();

        Assert.Equal(JobState.Delivered, _new.StateOf("a"));
        Assert.Empty(_new.Due());
    }

    [Fact]
    public void Only_the_database_that_is_asked_for_is_restored()
    {
        _old.Create("a", Hour);

        Assert.Equal(0, Restore(PlanOf(_old) with { Database = "other" }));
        Assert.Equal(1, Restore(PlanOf(_old) with { Database = "shop" }));
    }

    [Fact]
    public void Jobs_without_a_salt_from_two_vnodes_get_different_webhook_ids()
    {
        var other = new AVnode();
        _old.Apply(_old.CreateOf("a", Hour) with { Salt = 0 });
        other.Apply(other.CreateOf("b", Hour) with { Salt = 0 });

        Restore();
        ApplyAll(PlanOf(other).RequestsFor(PageOf(other)));

        var rows = Listed(_new).Select(static job => JobRow.Decode(job.Row)!).ToList();
        Assert.Equal(rows[0].Version, rows[1].Version);
        Assert.NotEqual(rows[0].Salt, rows[1].Salt);
    }

    [Fact]
    public void Jobs_are_distributed_over_the_vnodes_of_the_new_cluster_in_small_requests()
    {
        for (var i = 0; i < 300; i++)
        {
            _old.Apply(_old.CreateOf($"job-{i}", Hour, new string('x', 1_000)));
        }

        var requests = (PlanOf(_old) with { VNodeCount = 5 }).RequestsFor(PageOf(_old));

        Assert.All(requests, request => Assert.InRange(request.Block.Length, 1, 64 * 1024));
        Assert.InRange(requests.Count, 6, 30);
        Assert.Equal(300, ApplyAll(requests).Sum(answer => answer.RestoredCount));
    }

    [Fact]
    public void The_first_request_has_the_first_jobs_of_a_long_lane()
    {
        var ids = Enumerable.Range(0, 1_000).Select(static i => $"{{k}}{i:D4}").Reverse().ToList();
        ids.ForEach(id => _old.Enter(id));

        var requests = PlanOf(_old).RequestsFor(PageOf(_old));

        Assert.True(requests.Count > 1);
        Assert.True(RestoreBlock.TryRead(requests[0].Block, out var first));
        Assert.Equal(ids.Take(first.Jobs.Count).Select(AVnode.Key), first.Jobs.Select(static job => job.Key));
    }

    [Theory]
    [InlineData(9, 9)]
    [InlineData(0, null)]
    public void A_job_that_moves_to_another_vnode_remembers_its_origin(int source, int? origin)
    {
        _old.Create("a", Hour);
        var plan = PlanOf(_old);

        ApplyAll(plan.RequestsFor(PageOf(_old, new VNodeId(source))));
        _new.Restart();

        Assert.Equal(origin, _new.Get("a")!.Content.OriginVNode);
    }

    [Fact]
    public void A_second_restore_keeps_the_first_origin()
    {
        _old.Create("a", Hour);
        ApplyAll(PlanOf(_old).RequestsFor(PageOf(_old, new VNodeId(9))));

        var request = Assert.Single(PlanOf(_new).RequestsFor(PageOf(_new, new VNodeId(5))));

        Assert.True(RestoreBlock.TryRead(request.Block, out var block));
        Assert.Equal((ushort)9, block.Jobs[0].Row.Content.OriginVNode);
    }

    [Fact]
    public void The_bytes_of_an_origin_are_fixed()
    {
        var options = new TimeMachine.Core.Encoding.ByteWriter();

        new JobContent { OriginVNode = 9 }.WriteOptions(options);
        var page = BackupPage.Encode([], new VNodeId(9));

        Assert.Equal("0809", Convert.ToHexString(options.Written));
        Assert.Equal("01010009", Convert.ToHexString(page.AsSpan(..^sizeof(uint))));
    }

    [Fact]
    public void A_changed_page_and_a_malformed_request_change_nothing()
    {
        _old.Create("a", Hour);
        var page = BackupPage.Encode(Listed(_old));
        for (var i = 0; i < page.Length; i++)
        {
            var changed = (byte[])page.Clone();
            changed[i] ^= 0x10;
            Assert.NotEqual(ErrorCode.None, BackupPage.TryRead(changed, out _));
        }

        var request = PlanOf(_old).RequestsFor(PageOf(_old))[0];
        for (var length = 0; length < request.Block.Length; length++)
        {
            var cut = request with { Block = request.Block[..length] };
            var answer = Assert.Single(ApplyAll([cut]));
            Assert.Equal(ErrorCode.InvalidRequest, answer.Code);
        }

        Assert.Null(_new.Get("a"));
    }

    private static JobView WithoutLists(AVnode vnode) =>
        vnode.Get("a")! with { Content = vnode.Get("a")!.Content.WithoutBody(), Attempts = [] };

    private void Fill(int count)
    {
        for (var i = 0; i < count; i++)
        {
            _old.Apply(_old.AskOf(JobCommandKind.Cancel, "none"));
        }
    }

    private static IReadOnlyList<BackupRow> Listed(AVnode vnode)
    {
        var all = new ListRange("", "") { RowsMax = ListRange.RowsMaxMax, ItemsMax = ListRange.RowsMaxMax };
        return ((ListPage<BackupRow>)new ListBackupRows { Range = all }.Read(vnode.Machine).Last()?.Body!).Items;
    }

    private static BackupPage PageOf(AVnode vnode, VNodeId? source = null)
    {
        Assert.Equal(ErrorCode.None, BackupPage.TryRead(BackupPage.Encode(Listed(vnode), source), out var page));
        return page!;
    }

    private JobRestore PlanOf(AVnode vnode) => new()
    {
        Case = RestoreCase.NewCluster,
        Now = _new.Now,
        Numbered = vnode.Machine.Numbered,
        VNodeCount = 1,
        Routes = _routes,
    };

    private int Restore(JobRestore? plan = null) =>
        ApplyAll((plan ?? PlanOf(_old)).RequestsFor(PageOf(_old))).Sum(answer => answer.RestoredCount);

    private List<JobAnswer> ApplyAll(IReadOnlyList<RestoreJobBlock> requests) =>
        [.. requests.Select(request => _new.Apply(request.ToCommand(_new.Now, salt: 1_000, default)))];
}
