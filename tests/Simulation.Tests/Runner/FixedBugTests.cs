using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Tests.Runner;

/// <summary>
/// Regression seeds, each with the rule that it exercises. A seed's run changes with the code, so each rule also has a
/// direct test.
/// </summary>
public sealed class FixedBugTests
{
    private static readonly (ulong Seed, string Rule)[] Seeds =
    [
        (666129, "the checkers let a moved job keep the newer revision of its route"),
        (666768, "two nodes that stop at once do not exchange their groups many times a second"),
        (771241, "a node that has just started ends no lease before it has the route"),
        (780014, "the rows of a received snapshot are fetched again if they were evicted"),
        (781010, "the checkers expect no second alert for a time that is owed again after a pause"),
        (790078, "the checkers accept a report of lateness that is right by the true time"),
        (790732, "the probes of an index build count towards the work of a turn"),
        (82, "a claim that the log refuses is repeated only after a delay"),
        (200, "a claim that the log refuses is repeated only after a delay"),
        (5349, "an acknowledgement counts even if its replica is lost afterwards"),
        (6921, "a flipped bit after the last synced position counts as a torn tail"),
        (7523, "a silent voter is removed only after another has replaced it"),
        (8148, "an unconfirmed leader does not release and repeat claims without end"),
        (9055, "a route still gets slots after its rate is lowered"),
        (9808, "a leader's last messages may leave after it has ended"),
        (100723, "a replica begins only when the log has room to end the previous one"),
        (101771, "the checkers allow a dead id to be forgotten if its record is damaged"),
        (107894, "a node that has left is not added to the system group again"),
        (200767, "a new system replica does not empty a confirmed route table"),
        (202812, "the checkers allow a flipped bit in bytes that overwrite a synced write"),
        (100434, "a redriven job may be claimed for a route that was created again"),
        (309307, "entries that a snapshot makes void do not count as lost"),
        (3850, "a node survives a checkpoint that reads a damaged counter"),
        (2218, "a start can record an installed snapshot in a full log"),
        (3767, "followers make room for the uncommitted entries of a new leader"),
        (3929, "the log allocates a slot if recycling has no room for its copies"),
        (3859, "another leader's outcome does not free the slot of an open request"),
        (48, "a claim that waits for a slow log is not judged by the time of its append"),
        (1142, "jobs do not wait for a whole clock step if their group follows it late"),
        (4647, "a disk does not count as healthy while its slow syncs are queued"),
        (9198, "a leader's refusals do not count as silence after tries to a dead node"),
        (500677, "the parts of a snapshot do not wait for heartbeats"),
        (1000306, "a group gets more time while its voter's slow disk writes snapshots"),
        (1200526, "no disk is destroyed while the replicas of a returned log may still be removed"),
        (1300114, "an idle node repeats a failed note of its log's epoch"),
        (1300232, "a leaving node is retired only if the leader of the system group has reported"),
        (1600747, "a write that began during a slow snapshot keeps its allowance after the group has answered"),
        (1700016, "the first job of a run has a meta"),
        (1700822, "a job that is stored after its time is not late for its worker"),
        (2001889, "a log is short of space before its leaders refuse all entries"),
        (651083, "other threads read the marks of bulk operations"),
        (651478, "a receipt goes to the leader that has sent the job"),
        (651506, "a lease is judged when it is handed out and confirmed, not when a late response arrives"),
        (900485, "the scheduler names no alert route that has not been created yet"),
        (900893, "the checkers accept a report of lateness from just before a step of all clocks"),
        (903102, "changes of leader do not pile up snapshots behind a slow disk"),
        (903103, "the checkers see that a group has come back to a stopping node between two checks"),
        (907080, "no disk is destroyed while an earlier leader's change of members is undecided"),
        (1002488, "the checkers know that a delayed message can bring the time before a step of all clocks"),
        (1002884, "one damaged snapshot does not look like a missing data directory"),
    ];

    /// <summary>Every eighth seed. The variable REGRESSION_SEEDS=all selects the long form.</summary>
    public static TheoryData<ulong, string> Chosen =>
    [
        .. Seeds.Where(static (_, index) =>
            index % 8 == 0 || Environment.GetEnvironmentVariable("REGRESSION_SEEDS") == "all"),
    ];

    [Theory]
    [MemberData(nameof(Chosen))]
    public void A_regression_seed_has_no_violation(ulong seed, string rule)
    {
        var lines = new List<string>();

        var totals = new SeedRunner(() => new NodeSetup(), 1, lines.Add).Run(seed, 1, double.MaxValue);

        Assert.True(totals.Violations.Count == 0, $"{rule}\n{string.Join('\n', lines)}");
    }

    [Fact]
    public void A_replica_that_installs_a_snapshot_while_applies_are_held_back_applies_the_later_entries()
    {
        var result = SeedRunner.RunOne(30280, new NodeSetup(isMixed: true));

        Assert.Empty(result.Violations);
    }

    [Fact]
    public void A_new_leader_repeats_more_inherited_claims_than_fit_into_one_entry()
    {
        var result = SeedRunner.RunOne(63, new NodeSetup(hasSmallLogs: true));

        Assert.Empty(result.Violations);
    }

    [Fact]
    public void A_node_that_is_short_of_memory_repeats_no_checkpoint()
    {
        var result = SeedRunner.RunOne(16, new NodeSetup(hasSmallLogs: true));

        Assert.Empty(result.Violations);
    }

    [Fact]
    public void A_late_checkpoint_of_an_ended_replica_leaves_the_rows_of_its_successor()
    {
        var result = SeedRunner.RunOne(816, new NodeSetup());

        Assert.Empty(result.Violations);
    }

    [Theory]
    [InlineData(1084)]
    [InlineData(1414)]
    [InlineData(927471)]
    public void The_checkers_allow_a_commit_and_a_change_of_members_between_two_turns(ulong seed)
    {
        var result = SeedRunner.RunOne(seed, new NodeSetup());

        Assert.Empty(result.Violations);
    }

    [Fact]
    public void Other_threads_read_the_rows_that_many_snapshots_need()
    {
        var result = SeedRunner.RunOne(650052, new NodeSetup());

        Assert.Empty(result.Violations);
    }

    [Theory]
    [InlineData(662379)]
    [InlineData(662934)]
    public void Other_threads_read_the_claims_of_a_snapshot(ulong seed) => Assert.Empty(ViolationsOf(seed));

    [Theory]
    [InlineData(662406)]
    [InlineData(662539)]
    public void A_turn_indexes_a_limited_number_of_rows(ulong seed) => Assert.Empty(ViolationsOf(seed));

    [Fact]
    public void A_claim_does_not_wait_for_the_slow_disk_of_its_deposed_leader() => Assert.Empty(ViolationsOf(662145));

    [Fact]
    public void A_release_outlasts_the_long_election_of_two_slow_disks() => Assert.Empty(ViolationsOf(900955));

    [Fact]
    public void Leases_keep_their_slots_when_their_new_leader_and_the_granter_go() =>
        Assert.Empty(ViolationsOf(920210));

    [Fact]
    public void A_time_that_is_missed_after_a_successful_run_gets_its_alert() => Assert.Empty(ViolationsOf(923984));

    [Fact]
    public void Progress_at_the_timeout_is_stored_or_refused() => Assert.Empty(ViolationsOf(926478));

    [Fact]
    public void Opening_hours_from_a_snapshot_count_at_once() => Assert.Empty(ViolationsOf(942089));

    [Fact]
    public void A_restarted_leader_accepts_jobs_for_a_restored_route() => Assert.Empty(ViolationsOf(950655));

    [Fact]
    public void A_hanging_data_disk_does_not_stop_the_groups_of_its_node() => Assert.Empty(ViolationsOf(972236));

    [Fact]
    public void A_job_that_a_short_cut_has_lost_does_not_die() => Assert.Empty(ViolationsOf(982355));

    [Fact]
    public void Two_full_nodes_do_not_exchange_a_group()
    {
        var result = SeedRunner.RunOne(1005137, new NodeSetup(hasSmallLogs: true));

        Assert.Empty(result.Violations);
    }

    [Fact]
    public void Rows_of_claimed_jobs_count_against_the_limit_of_a_turn()
    {
        var result = SeedRunner.RunOne(30380, new NodeSetup(isMixed: true));

        Assert.Empty(result.Violations);
    }

    /// <summary>Runs a seed with the setup that a run of many seeds gives it.</summary>
    private static List<string> ViolationsOf(ulong seed) =>
        [.. SeedRunner.RunOne(seed, new NodeSetup().ForSeed(seed)).Violations.Select(static one => $"{one}")];
}
