using System.Security.Cryptography;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Storage.Repair;
using TimeMachine.StorageFaults.Files;

namespace TimeMachine.Storage.Tests.Repair;

/// <summary>What each kind of damage costs a node without another copy.</summary>
public sealed class RepairTests : IDisposable
{
    private const int JobCount = 300;
    private const string FirstSlot = LoneNode.Log + "/00000.log";
    private readonly LoneNode _node = new();

    private static IEnumerable<string> Ids => Enumerable.Range(1_000, JobCount).Select(static number => $"{number}");

    public void Dispose() => _node.Dispose();

    [Fact]
    public void An_intact_node_is_not_changed()
    {
        StoreJobs();
        _node.Stop();
        var log = _node.Files.Content(FirstSlot);

        var report = _node.Repair();

        Assert.Null(report.File);
        Assert.Equal(log, _node.Files.Content(FirstSlot));
        Assert.Equal([$"{LoneNode.Data}/store"], _node.Files.Directories(LoneNode.Data));
    }

    [Theory]
    [InlineData("head")]
    [InlineData("manifest")]
    [InlineData("identity")]
    [InlineData("bit in a page")]
    [InlineData("bit in an entry")]
    [InlineData("bit in a record's header")]
    [InlineData("rows that the log still has")]
    public void Damage_that_leaves_enough_to_compute_the_state_costs_nothing(string damage)
    {
        const int RecordHeaderAt = 512 + 64;
        StoreJobs();
        Ids.Where(static id => id.EndsWith('7')).ToList().ForEach(_node.Cancel);
        _node.Checkpoint(LoneNode.VNode, keepsEntries: damage == "rows that the log still has");
        _node.Create("last");
        var hash = _node.Stop();
        var rows = _node.SegmentFile(LoneNode.VNode, age: 1);
        Action act = damage switch
        {
            "head" => () => _node.Files.DeleteFile(_node.SegmentFile(LoneNode.VNode, "head")),
            "manifest" => () => _node.Overwrite($"{LoneNode.StoreOf(LoneNode.VNode)}/rows-1/manifest", 20),
            "identity" => () => _node.Overwrite($"{LoneNode.Data}/identity", 0),
            "bit in a page" => () => _node.Files.Flip(rows, _node.OffsetOf(rows, "1100"), bit: 3),
            "bit in an entry" => () => _node.Files.Flip(FirstSlot, _node.OffsetOf(FirstSlot, "last"), bit: 3),
            "bit in a record's header" => () => _node.Files.Flip(FirstSlot, RecordHeaderAt + 30, bit: 3),
            _ => () => _node.Files.DeleteFile(_node.SegmentFile(LoneNode.VNode)),
        };
        act();

        var report = _node.Repair();

        Assert.NotNull(report.File);
        Assert.False(report.HasLoss, report.Text);
        Assert.Equal(hash, _node.OpenJobs().ContentHash);

        // A higher number would hide from the cluster that this disk is an older copy.
        Assert.InRange(_node.NextBatch(), 1, 10);
    }

    [Fact]
    public void A_lost_page_costs_its_own_jobs_and_the_report_names_them()
    {
        StoreJobs();
        _node.Stop();
        var rows = _node.SegmentFile(LoneNode.VNode);
        _node.Overwrite(rows, _node.OffsetOf(rows, "1150"));
        var damaged = _node.Files.Content(rows);

        var report = _node.Repair();

        var jobs = _node.OpenJobs();
        var lost = Ids.Where(id => jobs.Get(LoneNode.KeyOf(id)) is null).ToList();
        var vnode = Assert.Single(report.Groups);
        Assert.Contains("1150", lost);
        Assert.InRange(lost.Count, 1, 70);
        Assert.Equal(lost.Select(static id => $"shop/orders/{id}"), vnode.LostJobs);
        Assert.Equal((JobCount - lost.Count, 0, 0), (jobs.LiveCount, vnode.DoubtCount, vnode.UnnamedLostCountMax));
        Assert.Contains("shop/orders/1150", report.Text + ReadReport(report.File!), StringComparison.Ordinal);
        Assert.Equal(damaged, _node.Files.Content(rows.Replace("/store/", "/repair-1/", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_truncated_file_keeps_the_jobs_before_its_new_end()
    {
        StoreJobs();
        _node.Stop();
        var rows = _node.SegmentFile(LoneNode.VNode);
        using (var file = _node.Files.Open(rows, Storage.Files.FileOpening.ReadWrite))
        {
            file.SetLength(_node.OffsetOf(rows, "1200"));
        }

        _node.Repair();

        var jobs = _node.OpenJobs();
        Assert.All(Ids.Take(140), id => Assert.Equal(JobState.Scheduled, StateOf(jobs, id)));
    }

    [Fact]
    public void Only_the_jobs_that_a_lost_segment_had_are_in_doubt()
    {
        StoreJobs();
        _node.Cancel("1007");
        _node.Cancel("1200");
        _node.Checkpoint(LoneNode.VNode);
        _node.Create("later");
        _node.Stop();
        _node.Files.DeleteFile(_node.SegmentFile(LoneNode.VNode));

        var report = _node.Repair();

        var jobs = _node.OpenJobs();
        Assert.Equal(["1007", "1200"], Ids.Where(id => StateOf(jobs, id) != JobState.Scheduled));
        Assert.All(["1007", "1200"], id => ShouldBeInDoubt(jobs, id));
        Assert.Equal(JobState.Scheduled, StateOf(jobs, "later"));
        Assert.Equal(2, Assert.Single(report.Groups).DoubtCount);
    }

    [Fact]
    public void A_job_that_was_cancelled_during_its_attempt_is_not_sent_again_if_the_first_page_is_lost()
    {
        StoreJobs();
        _node.Create("stopped", delayMs: 0);
        _node.Create("sent", delayMs: 0);
        _node.Claim("stopped");
        _node.Cancel("stopped");
        var claim = _node.Claim("sent");

        // These jobs come first in due order, so the two above are not on the first page.
        Ids.ToList().ForEach(id => _node.Create($"overdue {id}", delayMs: -1));
        _node.Checkpoint(LoneNode.VNode);
        _node.Settle("sent", claim, OutcomeKind.Complete);
        _node.Stop();
        _node.Overwrite(_node.SegmentFile(LoneNode.VNode), offset: 20);

        _node.Repair();

        var jobs = _node.OpenJobs();
        ShouldBeInDoubt(jobs, "stopped");
        Assert.Equal(JobState.Delivered, StateOf(jobs, "sent"));
        Assert.All(Ids, id => Assert.Equal(JobState.Scheduled, StateOf(jobs, id)));
    }

    [Fact]
    public void A_lost_entry_puts_older_jobs_in_doubt_and_later_entries_still_count()
    {
        _node.Create("waiting");
        _node.Create("cancelled later");
        _node.Checkpoint(LoneNode.VNode);
        _node.Create("lost");
        _node.Cancel("lost");
        _node.Create("lost");
        _node.Cancel("cancelled later");
        _node.Create("running", delayMs: 0);
        _node.Claim("running");
        _node.Stop();
        _node.Overwrite(FirstSlot, _node.OffsetOf(FirstSlot, "lost"));

        var report = _node.Repair();

        var jobs = _node.OpenJobs();
        ShouldBeInDoubt(jobs, "waiting");
        ShouldBeInDoubt(jobs, "lost");
        Assert.Equal(JobState.Cancelled, StateOf(jobs, "cancelled later"));
        Assert.Equal(JobState.Claimed, StateOf(jobs, "running"));
        Assert.Null(Assert.Single(report.Groups).UnnamedLostCountMax);
    }

    [Fact]
    public void Without_its_log_a_node_keeps_all_stored_jobs_in_doubt_and_pauses_its_routes()
    {
        StoreJobs();
        _node.Stop();
        _node.Files.DeleteDirectory(LoneNode.Log);

        _node.Repair();

        var jobs = _node.OpenJobs();
        Assert.All(Ids, id => ShouldBeInDoubt(jobs, id));
        Assert.True(Assert.Single(_node.OpenSystem().Routes.List()).IsPaused);
    }

    [Fact]
    public void A_repair_that_replays_no_entry_does_not_follow_the_first_rules()
    {
        _node.Create("stopped", delayMs: 0);
        _node.Settle("stopped", _node.Claim("stopped"), OutcomeKind.Retry);
        _node.Claim("stopped");
        _node.Cancel("stopped");
        _node.Checkpoint(LoneNode.VNode);
        _node.Stop();
        _node.Files.DeleteDirectory(LoneNode.Log);

        _node.Repair();

        // By the first rules, a cancelled job loses all its attempts.
        var job = _node.OpenJobs().Get(LoneNode.KeyOf("stopped"))!;
        Assert.Equal(JobState.Cancelled, job.State);
        Assert.Equal(1, Assert.Single(job.Attempts).Number);
    }

    [Fact]
    public void A_repair_undoes_neither_the_revocation_of_a_key_nor_the_pause_of_a_route()
    {
        _node.Change(new RaiseLevel { Level = FeatureLevel.Newest, NewestAdmission = CommandNumber.None });
        _node.Change(new CreateKey { ApiKey = new() { Id = "1", Name = "till", Sha256 = new byte[32] } });
        _node.Change(new PauseRoute { Key = LoneNode.Route });
        _node.Checkpoint(GroupId.System);
        _node.Change(new DeleteKey { KeyId = "1" });
        _node.Stop();
        _node.Files.DeleteDirectory(LoneNode.Log);

        var report = _node.Repair();

        var routes = _node.OpenSystem().Routes;
        Assert.Empty(routes.Keys.ByName.Values);
        Assert.Equal(["till"], report.Groups.Single(static group => group.Group.IsSystem).RevokedKeys);
        Assert.True(Assert.Single(routes.List()).IsPausedOnPurpose);
    }

    [Fact]
    public void A_key_whose_revocation_is_lost_stays_revoked_beside_a_new_key_of_its_name()
    {
        _node.Change(new RaiseLevel { Level = FeatureLevel.Newest, NewestAdmission = CommandNumber.None });
        _node.Change(new CreateKey { ApiKey = new() { Id = "1", Name = "till", Sha256 = new byte[32] } });
        WriteSegment(1);
        _node.Change(new DeleteKey { KeyId = "1" });
        WriteSegment(2);
        byte[] otherHash = [1, .. new byte[31]];
        _node.Change(new CreateKey { ApiKey = new() { Id = "2", Name = "till", Sha256 = otherHash } });
        WriteSegment(3);
        _node.Stop();
        _node.Files.DeleteFile(_node.SegmentFile(GroupId.System, age: 1));

        var report = _node.Repair();

        Assert.Equal("2", Assert.Single(_node.OpenSystem().Routes.Keys.ByName.Values).Id);
        Assert.Empty(report.Groups.Single(static group => group.Group.IsSystem).RevokedKeys);

        // A checkpoint merges a segment of less than 1 KiB into the next one.
        void WriteSegment(int number)
        {
            for (var i = 0; i < 50; i++)
            {
                var noise = Convert.ToHexString(SHA256.HashData([(byte)number, (byte)i]));
                var route = new Route { Key = RouteKey.Of("shop", noise), WebhookUrl = "http://recipient.test/" };
                _node.Change(new PutRoute { Route = route });
            }

            _node.Checkpoint(GroupId.System);
        }
    }

    [Theory]
    [InlineData(6, false)]
    [InlineData(7, true)]
    public void A_route_shows_that_the_repair_has_paused_it_if_all_nodes_can_read_that(ushort level, bool isShown)
    {
        _node.Change(new RaiseLevel { Level = new FeatureLevel(level), NewestAdmission = CommandNumber.None });
        _node.Checkpoint(GroupId.System);
        _node.Stop();
        _node.Files.DeleteDirectory(LoneNode.Log);

        _node.Repair();

        var route = Assert.Single(_node.OpenSystem().Routes.List());
        Assert.Equal((true, isShown), (route.IsPaused, route.IsPausedByRestore));
    }

    [Fact]
    public void A_lost_route_is_paused_until_it_is_defined_again_and_stays_older_than_its_jobs()
    {
        StoreJobs();
        _node.Stop();
        _node.Files.DeleteFile(_node.SegmentFile(GroupId.System));

        var report = _node.Repair();
        var system = _node.OpenSystem();
        var standIn = Assert.Single(system.Routes.List());
        var put = new PutRoute
        {
            Route = new Core.Catalog.Route { Key = LoneNode.Route, WebhookUrl = "http://recipient.test/new" },
        };
        var entry = SystemCommandCodec.Encode(put);
        system.Apply(system.Applied + 1, default, EntryKind.Commands, entry, new ApplyOutput());

        var route = Assert.Single(system.Routes.List());
        Assert.Equal(["shop/hook"], Assert.Single(report.Groups).LostRoutes);
        Assert.True(standIn is { IsStandIn: true, IsPaused: true, TimeoutMs: 3_600_000 });
        Assert.True(route is { IsStandIn: false, IsPull: false, WebhookUrl: "http://recipient.test/new" });
        Assert.True(route.Created < CommandNumber.At(new LogIndex(1), 0));
        Assert.Equal(JobCount, _node.OpenJobs().LiveCount);
    }

    [Fact]
    public void An_unreadable_end_of_the_log_may_hide_a_cancel()
    {
        _node.Create("cancelled");
        _node.Checkpoint(LoneNode.VNode);
        Ids.Take(25).ToList().ForEach(id => _node.Create(id));
        _node.Cancel("cancelled");
        _node.Stop();
        var disk = new FaultyFileSystem(_node.Files);
        var end = _node.Files.Content(FirstSlot).AsSpan().LastIndexOfAnyExcept((byte)0);
        disk.BreakSector(Path.GetFileName(FirstSlot), end);

        var report = new NodeRepair(disk, LoneNode.Options).Run();

        Assert.True(report.HasLoss);
        ShouldBeInDoubt(_node.OpenJobs(), "cancelled");
    }

    [Fact]
    public void A_dead_job_is_in_doubt_if_its_redrive_may_be_lost()
    {
        _node.Create("dead", delayMs: 0);
        _node.Settle("dead", _node.Claim("dead"), OutcomeKind.Dead);
        _node.Checkpoint(LoneNode.VNode);
        _node.Stop();
        _node.Files.DeleteDirectory(LoneNode.Log);

        _node.Repair();

        ShouldBeInDoubt(_node.OpenJobs(), "dead");
    }

    [Fact]
    public void A_second_repair_counts_the_jobs_in_doubt_that_it_loses()
    {
        StoreJobs();
        _node.Stop();
        _node.Files.DeleteDirectory(LoneNode.Log);
        _node.Repair();
        var rows = _node.SegmentFile(LoneNode.VNode);
        _node.Overwrite(rows, _node.OffsetOf(rows, "1150"));

        var vnode = Assert.Single(_node.Repair().Groups);

        Assert.InRange(vnode.DoubtCount, 1, JobCount - 1);
        Assert.Equal(JobCount - vnode.DoubtCount, vnode.UnnamedLostCountMax);
    }

    [Fact]
    public void A_node_that_may_have_gained_peers_since_its_checkpoint_does_not_continue_without_its_log()
    {
        StoreJobs();
        _node.Stop();
        _node.Files.DeleteDirectory(LoneNode.Log);

        var report = new NodeRepair(_node.Files, LoneNode.Options with { MayHavePeers = true }).Run();

        Assert.Null(report.File);
        Assert.Equal([GroupId.System, LoneNode.VNode], report.LeftToPeers);
    }

    [Fact]
    public void A_vnode_that_has_lost_its_log_and_its_store_is_reported_and_begins_empty()
    {
        StoreJobs();
        _node.Stop();
        _node.Files.DeleteDirectory(LoneNode.Log);
        _node.Files.DeleteDirectory(LoneNode.StoreOf(LoneNode.VNode));

        var report = new NodeRepair(_node.Files, LoneNode.Options with { VNodeCount = 1 }).Run();

        Assert.Null(report.Groups.Single(static group => group.Group == LoneNode.VNode).UnnamedLostCountMax);
        Assert.Equal(0, _node.OpenJobs().LiveCount);
    }

    [Fact]
    public void The_report_gives_the_totals_of_all_vnodes_and_claims_no_number_that_is_unknown()
    {
        StoreJobs();
        _node.Stop();
        _node.Files.DeleteDirectory(LoneNode.Log);

        var report = new NodeRepair(_node.Files, LoneNode.Options with { VNodeCount = 64 }).Run();

        Assert.Contains(
            $"""
            In 64 vnodes together:
              unfinished jobs kept as they were: 0
              jobs in doubt, which wait for your decision: {JobCount}
              lost jobs: an unknown number. Their ids are lost too
            """.ReplaceLineEndings("\n"),
            report.Text,
            StringComparison.Ordinal);
        Assert.InRange(report.Text.Count('\n'), 1, 25);
    }

    private static JobState? StateOf(JobStateMachine jobs, string id) => jobs.Get(LoneNode.KeyOf(id))?.State;

    private static void ShouldBeInDoubt(JobStateMachine jobs, string id)
    {
        var job = jobs.Get(LoneNode.KeyOf(id))!;
        Assert.Equal((JobState.Unknown, AttemptError.InDoubt), (job.State, job.Attempts[^1].Error));
    }

    private string ReadReport(string path) => System.Text.Encoding.UTF8.GetString(_node.Files.Content(path));

    private void StoreJobs()
    {
        Ids.ToList().ForEach(id => _node.Create(id));
        _node.Checkpoint(LoneNode.VNode);
    }
}
