using TimeMachine.Core.Encoding;
using TimeMachine.Core.Engine;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Tests.Engine;

public sealed class QuietTests
{
    private const int All = QuietCluster.GroupCount;

    private static readonly GroupId Group = new(9);
    private static readonly RaftOptions Timing = new();

    private readonly QuietCluster _cluster = new();

    private bool IsConfirmed => On(1).IsLeaderConfirmed(_cluster.Now);

    private int[] QuietCounts => [_cluster[1].QuietCount, _cluster[2].QuietCount, _cluster[3].QuietCount];

    [Fact]
    public void Idle_groups_send_no_messages_and_their_leaders_stay_confirmed()
    {
        _cluster.Run(5_000);

        Assert.Empty(_cluster.ListMessages());
        Assert.Equal(4 * 5_000 / Timing.HeartbeatMs, _cluster.Sent.Count);
        Assert.Equal([All, All, All], QuietCounts);
        Assert.True(IsConfirmed);
        Assert.True(On(1).IsHeard(On(3).Self, _cluster.Now));
    }

    [Fact]
    public void Two_nodes_that_both_lead_send_one_batch_each_per_interval()
    {
        _cluster[1].TransferLeadership(new GroupId(1), On(2).Self, _cluster.Now);
        _cluster.Run(500);
        _cluster.Sent.Clear();

        _cluster.Run(20 * Timing.HeartbeatMs);

        Assert.Equal(2 * 20, _cluster.Sent.Count(batch => batch is (1, 2, _) or (2, 1, _)));
        Assert.Empty(_cluster.ListMessages());
        Assert.True(On(1).IsHeard(On(2).Self, _cluster.Now));
    }

    [Fact]
    public void Waking_does_not_change_whether_a_follower_is_heard()
    {
        _cluster.IsCut = (from, _) => from == 3;
        var last = _cluster.Now;
        while (On(1).IsHeard(On(3).Self, last + 1))
        {
            last += 1;
        }

        _cluster[1].Propose(Group, [1], out _);
        _cluster.Run(1);

        Assert.Equal(All - 1, _cluster[1].QuietCount);
        Assert.True(On(1).IsHeard(On(3).Self, last));
        Assert.False(On(1).IsHeard(On(3).Self, last + 1));
    }

    [Fact]
    public void A_write_wakes_only_its_group_and_never_interrupts_the_confirmation()
    {
        _cluster[1].Propose(Group, [1], out var index);
        for (var ms = 0; ms < 500; ms++)
        {
            Assert.True(IsConfirmed);
            _cluster.Run(1);
        }

        Assert.Equal(index, On(3).AppliedIndex);
        Assert.Equal([Group], _cluster.ListMessages().Select(message => message.Group).Distinct());
        Assert.Equal([All, All, All], QuietCounts);
    }

    [Fact]
    public void Occasional_writes_are_no_unrest()
    {
        var before = (_cluster[1].UnrestCount, _cluster[2].UnrestCount);

        for (var write = 0; write < 10; write++)
        {
            _cluster[1].Propose(Group, [1], out _);
            _cluster.Run(300);
        }

        Assert.Equal(before, (_cluster[1].UnrestCount, _cluster[2].UnrestCount));
    }

    [Fact]
    public void A_lost_replica_is_unrest_also_for_the_other_follower()
    {
        var before = _cluster[2].UnrestCount;

        _cluster[3].Remove(Group);
        _cluster.Run(700);

        Assert.True(_cluster[2].UnrestCount > before);
    }

    [Fact]
    public void A_handover_is_unrest_at_once()
    {
        var before = _cluster[3].UnrestCount;

        _cluster[1].TransferLeadership(Group, On(2).Self, _cluster.Now);
        _cluster.Run(10);

        Assert.True(_cluster[3].UnrestCount > before);
    }

    [Fact]
    public void A_follower_that_missed_the_last_write_gets_it()
    {
        _cluster.IsCut = (_, to) => to == 3;
        _cluster[1].Propose(Group, [1], out var index);
        _cluster.Run(150);

        _cluster.IsCut = (_, _) => false;
        _cluster.Run(500);

        Assert.Equal(index, On(3).AppliedIndex);
    }

    [Fact]
    public void A_read_needs_a_new_round_although_pulses_have_confirmed_the_leader()
    {
        _cluster.IsCut = (from, _) => from == 1;

        _cluster[1].RequestRead(Group, token: 7);
        _cluster.Run(1_000);

        Assert.False(Assert.Single(_cluster.Reads).IsConfirmed);
    }

    [Fact]
    public void Followers_elect_a_leader_within_the_election_timeout_and_only_after_the_old_one_is_unconfirmed()
    {
        _cluster.IsCut = (from, to) => from == 1 || to == 1;

        for (var ms = 0; ms < Timing.ElectionMaxMs; ms++)
        {
            _cluster.Run(1);
            Assert.False(IsConfirmed && _cluster[2].Groups.Any(core => core.Term > On(1).Term));
        }

        Assert.Equal(All, _cluster[2].Groups.Concat(_cluster[3].Groups).Count(core => core.Role == RaftRole.Leader));
    }

    [Fact]
    public void A_leader_that_can_send_but_not_receive_is_replaced()
    {
        _cluster.IsCut = (_, to) => to == 1;

        _cluster.Run(3 * Timing.ElectionMaxMs);

        Assert.NotEqual(RaftRole.Leader, On(1).Role);
        Assert.Contains(RaftRole.Leader, new[] { On(2).Role, On(3).Role });
    }

    [Fact]
    public void A_leader_that_reaches_no_follower_after_a_pause_steps_down_at_its_next_heartbeat()
    {
        _cluster.Pause(2 * Timing.ElectionMaxMs);
        _cluster.IsCut = (from, to) => from == 1 || to == 1;

        _cluster.Run(Timing.HeartbeatMs + 1);

        Assert.DoesNotContain(_cluster[1].Groups, core => core.Role == RaftRole.Leader);
    }

    [Fact]
    public void A_leader_whose_followers_respond_after_a_pause_stays_quiet()
    {
        _cluster.Pause(2 * Timing.ElectionMaxMs);

        _cluster.Run(Timing.ElectionMaxMs);

        Assert.Empty(_cluster.ListMessages());
        Assert.True(IsConfirmed);
    }

    [Fact]
    public void A_quiet_follower_refuses_a_candidate()
    {
        var term = On(1).Term;

        _cluster[3].Campaign(Group, _cluster.Now);
        _cluster.Run(1_000);

        Assert.Equal((RaftRole.Leader, term), (On(1).Role, On(1).Term));
        Assert.Equal([All, All, All], QuietCounts);
    }

    [Fact]
    public void A_leader_that_is_removed_from_a_living_node_is_replaced()
    {
        _cluster[1].Remove(Group);
        _cluster.Run(Timing.ElectionMaxMs);

        Assert.Contains(RaftRole.Leader, new[] { On(2).Role, On(3).Role });
    }

    [Fact]
    public void Living_nodes_do_not_confirm_a_leader_after_their_replicas_are_removed()
    {
        _cluster[2].Remove(Group);
        _cluster[3].Remove(Group);
        _cluster.Run(Timing.ElectionMinMs);

        Assert.False(IsConfirmed);
        Assert.Equal(All - 1, _cluster[1].QuietCount);
    }

    [Fact]
    public void Late_and_repeated_responses_confirm_no_leader()
    {
        _cluster.IsCut = (_, to) => to == 1;
        _cluster.Run(Timing.HeartbeatMs);
        var responses = _cluster.Sent.FindAll(batch => batch.To == 1);

        for (var ms = 0; ms < Timing.ElectionMinMs; ms += 100)
        {
            _cluster.Run(100);
            responses.ForEach(batch => _cluster.Deliver(1, batch.Bytes));
        }

        Assert.Equal(2, responses.Count);
        Assert.False(IsConfirmed);
    }

    [Fact]
    public void A_response_to_another_process_confirms_no_leader()
    {
        _cluster.Run(Timing.HeartbeatMs);
        var batch = _cluster.Sent.First(sent => sent.To == 1).Bytes;
        var position = PeerBatchHeader.Bytes;
        Assert.True(Pulse.TryRead(batch, ref position, out var response));
        _cluster.IsCut = (_, to) => to == 1;
        _cluster.Run(Timing.ElectionMinMs / 2);
        var writer = new ByteWriter();
        writer.Raw(batch.AsSpan(0, PeerBatchHeader.Bytes));
        (response with { Session = response.Session + 2, SentAt = _cluster.Now }).Write(writer);
        writer.U32(Crc32C.Of(writer.Written));

        _cluster.Deliver(1, writer.Written.ToArray());
        _cluster.Run(Timing.ElectionMinMs / 2);

        Assert.False(IsConfirmed);
    }

    [Fact]
    public void A_follower_that_restarts_between_two_pulses_learns_that_it_lost_entries()
    {
        _cluster.StartEmpty(3);
        _cluster.Run(2 * Timing.HeartbeatMs);

        Assert.All(_cluster[3].Groups, core => Assert.True(core.IsLost));
    }

    [Fact]
    public void A_quiet_leader_hands_over_at_once()
    {
        _cluster[1].TransferLeadership(Group, On(2).Self, _cluster.Now);
        _cluster.Run(10);
        var role = On(2).Role;
        _cluster.Run(500);

        Assert.Equal(RaftRole.Leader, role);
        Assert.Equal([All, All, All], QuietCounts);
    }

    [Fact]
    public void A_member_that_left_the_configuration_gets_no_pulses()
    {
        var change = new ConfigurationChange(ConfigurationChangeKind.Remove, On(3).Self, new NodeId(3));

        _cluster[1].ProposeConfiguration(Group, change, out _);
        _cluster.Run(250);

        Assert.Equal([All, All, All - 1], QuietCounts);
    }

    [Fact]
    public void A_read_sends_no_early_heartbeat_to_an_idle_learner()
    {
        var (learner, node) = (On(3).Self, new NodeId(3));
        foreach (var kind in new[] { ConfigurationChangeKind.Remove, ConfigurationChangeKind.AddLearner })
        {
            _cluster[1].ProposeConfiguration(Group, new ConfigurationChange(kind, learner, node), out _);
            _cluster.Run(250);
        }

        _cluster.Sent.Clear();

        _cluster[1].RequestRead(Group, token: 7);
        _cluster.Run(5);

        Assert.Equal(3, On(1).Configuration.Members.Length);
        Assert.True(Assert.Single(_cluster.Reads).IsConfirmed);
        Assert.DoesNotContain(_cluster.ListMessages(), message => message.To == learner);
    }

    [Theory]
    [InlineData(false, "01800700000000000000D00F020201")]
    [InlineData(true, "01810700000000000000D00F020201")]
    public void A_pulse_has_golden_bytes_and_no_part_of_them_is_a_pulse(bool isResponse, string golden)
    {
        var (writer, position) = (new ByteWriter(), 0);

        new Pulse(isResponse, Session: 7, new MonoMs(1_000), new byte[] { 2, 1 }).Write(writer);

        Assert.Equal(golden, Convert.ToHexString(writer.Written));
        Assert.All(
            Enumerable.Range(0, writer.Length),
            length => Assert.False(Pulse.TryRead(writer.WrittenMemory[..length], ref position, out _)));
    }

    private RaftCore On(int node) => _cluster[node].Find(Group)!;
}
