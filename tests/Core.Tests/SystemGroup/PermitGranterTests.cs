using TimeMachine.Core.Permits;
using TimeMachine.Core.SystemGroup;
using static TimeMachine.Core.Tests.SystemGroup.SystemDesk;

namespace TimeMachine.Core.Tests.SystemGroup;

public sealed class PermitGranterTests
{
    private readonly SystemDesk _desk = new();
    private readonly GranterOutput _output = new();
    private readonly PermitGranter _granter;
    private MonoMs _now = new(1_000);
    private long _number;

    public PermitGranterTests()
    {
        _desk.Apply(Put(ARoute()));
        _desk.Apply(Admit("a", incarnation: 1));
        _desk.Apply(Admit("b", incarnation: 1));
        _granter = new PermitGranter(_desk.Machine);
        _granter.OnElected(new Term(3), _now);
    }

    [Fact]
    public void Who_does_not_lead_says_so()
    {
        _granter.OnDeposed();

        _granter.OnRequest(Request(1), _now);

        Assert.Equal(ErrorCode.NotLeader, Assert.Single(Advance().Responses).Code);
    }

    [Fact]
    public void A_node_that_is_not_admitted_gets_neither_permit_nor_confirmation()
    {
        _granter.OnRequest(Request(1) with { Incarnation = 2 }, _now);

        Assert.Equal(ErrorCode.NodeActive, Assert.Single(Advance().Responses).Code);
        Assert.Empty(_output.Reads);
    }

    [Fact]
    public void No_answer_leaves_before_a_read_begun_after_its_request_is_confirmed()
    {
        _granter.OnRequest(Request(1) with { Demands = [] }, _now);
        var read = Assert.Single(Advance().Reads);
        _granter.OnRequest(Request(2) with { Demands = [] }, _now);
        Assert.Empty(Advance().Responses);

        _granter.OnRead(read, isConfirmed: true, _now);

        var response = Assert.Single(Advance().Responses);
        Assert.Equal((1L, _desk.Machine.Routes.Revision), (response.Sequence, response.RouteRevision));
        _granter.OnRead(Assert.Single(_output.Reads), isConfirmed: true, _now);
        Assert.Equal(2, Assert.Single(Advance().Responses).Sequence);
    }

    [Theory]
    [InlineData(7, 0)]
    [InlineData(27, 200)]
    [InlineData(256, 1_800)]
    public void After_a_burst_reads_pause_for_a_millisecond_for_each_node_above_seven(int nodeCount, int tookMs)
    {
        for (var node = 1; node <= nodeCount; node++)
        {
            _desk.Apply(Admit($"n{node}", incarnation: 1));
            _granter.OnRequest(Request(1, node) with { Demands = [] }, _now);
        }

        var begun = _now;

        for (var sequence = 2; sequence <= 22; sequence++)
        {
            _granter.OnRequest(Request(sequence) with { Demands = [] }, _now);
            while (Advance().Reads is [])
            {
                _now = _granter.NextDeadline(_now);
            }

            _granter.OnRead(_output.Reads[0], isConfirmed: true, _now);
        }

        Assert.Equal(tookMs, _now - begun);
    }

    [Fact]
    public void A_read_that_is_not_confirmed_answers_nobody()
    {
        _granter.OnRequest(Request(1), _now);

        _granter.OnRead(Assert.Single(Advance().Reads), isConfirmed: false, _now);

        Assert.Empty(Advance().Responses);
    }

    [Fact]
    public void A_share_is_told_as_soon_as_its_record_is_applied_and_not_before()
    {
        _now += 2_000;
        _granter.OnRequest(Request(1), _now);
        var output = Advance();
        var proposal = output.Proposal!;
        _granter.OnRead(Assert.Single(output.Reads), isConfirmed: true, _now);
        Assert.Empty(Assert.Single(Advance().Responses).Grants);

        _desk.Apply(proposal);
        _now += 10;

        var grant = Assert.Single(Advance().Responses.Single().Grants);
        Assert.Equal((Key, 5, 50), (grant.Route, grant.Slots, grant.Rate));
    }

    [Fact]
    public void A_slot_goes_from_one_node_to_another_in_one_command()
    {
        _now += 2_000;
        Answer(Request(1));
        Answer(Adopting(Request(2)) with { Demands = [new PermitDemand(Key, 5, 0, 5, 0)] });

        Answer(Request(1, node: 2));
        Assert.Equal(5, SlotsOnRecord);
        _granter.OnRequest(Adopting(Request(3)) with { Demands = [Holding(0)] }, _now);
        _desk.Apply(Advance().Proposal!);

        Assert.Equal(new NodeId(2), Assert.Single(_desk.Machine.Permits.Of(Key)).Node);
        Assert.Equal(5, SlotsOnRecord);
    }

    [Fact]
    public void A_refused_proposal_is_made_again()
    {
        _now += 2_000;
        _granter.OnRequest(Request(1), _now);
        var proposal = Advance().Proposal;
        Assert.NotNull(proposal);
        Assert.Null(Advance().Proposal);

        _granter.OnProposalRefused();

        Assert.Equal(proposal, Advance().Proposal);
    }

    [Fact]
    public void After_an_election_the_free_rate_is_granted_at_once()
    {
        _granter.OnRequest(Request(1), _now);

        Assert.Equal(50, Advance().Proposal!.Permits.Single().Rate);
    }

    [Fact]
    public void A_change_is_in_force_when_each_node_has_confirmed_it()
    {
        var revision = _desk.Machine.Routes.Revision;
        _granter.AwaitRevision(9, revision, _now, PermitTiming.FenceMs);
        _granter.OnRequest(Request(1) with { RouteRevision = revision }, _now);
        Assert.Empty(Advance().InForce);

        _granter.OnRequest(Request(1, node: 2) with { RouteRevision = revision }, _now);

        Assert.Equal([9UL], Advance().InForce);
    }

    [Fact]
    public void A_change_is_in_force_three_seconds_after_its_commit_whoever_is_silent()
    {
        _granter.AwaitRevision(9, _desk.Machine.Routes.Revision, _now, PermitTiming.FenceMs);

        _now += 3_000;
        Assert.Empty(Advance().InForce);
        _now += 90;

        Assert.Equal([9UL], Advance().InForce);
    }

    [Fact]
    public void A_change_does_not_wait_for_a_node_that_was_silent_for_three_seconds_before()
    {
        _now += 3_090;
        _granter.OnRequest(Request(1), _now);
        _granter.AwaitRevision(9, _desk.Machine.Routes.Revision, _now, PermitTiming.FenceMs);
        Assert.Empty(Advance().InForce);

        _granter.OnRequest(Request(2) with { RouteRevision = _desk.Machine.Routes.Revision }, _now);

        Assert.Equal([9UL], Advance().InForce);
    }

    [Fact]
    public void Silence_is_counted_from_the_last_request_or_the_election()
    {
        _now += 4_000;
        Assert.Equal(4_000, _granter.SilentMs(new NodeId(1), _now));
        _granter.OnRequest(Request(1), _now);
        _granter.OnRequest(Request(1) with { Incarnation = 9 }, _now + 500);

        Assert.Equal(1_000, _granter.SilentMs(new NodeId(1), _now + 1_000));
    }

    [Fact]
    public void Slots_that_a_holder_used_when_it_fell_silent_come_back_only_when_its_requests_are_over()
    {
        _now += 2_000;
        Answer(Request(1));
        Answer(Adopting(Request(2)) with { Demands = [Holding(3)] });
        Answer(Adopting(Request(3)) with { Demands = [Holding(3)] });
        var lastAnswer = _now;
        Assert.Equal(3, SlotsOnRecord);

        while (_now < lastAnswer + PermitTiming.Waited(PermitTiming.SendWithinMs + ARoute().TimeoutMs))
        {
            _now += 100;
            Settle();
            Assert.Equal(3, SlotsOnRecord);
        }

        _now += PermitTiming.Waited(PermitTiming.PermitMs) + 100;
        Settle();
        Assert.Equal(0, SlotsOnRecord);
    }

    [Theory]
    [InlineData(2, 2)]
    [InlineData(4, 3)]
    public void Inherited_leases_are_recorded_for_the_next_granter_up_to_the_limit(int leaseCount, int recorded)
    {
        var key = ARoute("pull").Key;
        Assert.True(_desk.Apply(Put(new() { Key = key, WebhookUrl = "", LeaseMs = 2_000, Concurrency = 3 })).IsOk);
        _now += 2_000;

        Answer(Request(1) with { Demands = [new PermitDemand(key, leaseCount, 0, 0, 0)] });

        Assert.Equal(recorded, _desk.Machine.Permits.Of(key).Sum(permit => permit.Slots));
    }

    private int SlotsOnRecord => _desk.Machine.Permits.Of(Key).Sum(permit => permit.Slots);

    /// <summary>It has slots, in use or not, and wants none.</summary>
    private static PermitDemand Holding(int slots) => new(Key, slots, 0, 0, 0);

    private PermitRequest Adopting(PermitRequest request) => request with { AdoptedNumber = _number };

    private void Answer(PermitRequest request)
    {
        _granter.OnRequest(request, _now);
        Settle();
        _now += 100;
    }

    /// <summary>Confirms what is read and applies what is proposed, until there is nothing more.</summary>
    private void Settle()
    {
        for (var output = Advance(); output.Proposal is not null || output.Reads.Count > 0; output = Advance())
        {
            foreach (var read in output.Reads.ToList())
            {
                _granter.OnRead(read, isConfirmed: true, _now);
            }

            if (output.Proposal is { } proposal)
            {
                _desk.Apply(proposal);
            }
        }
    }

    private static PermitRequest Request(long sequence, int node = 1) => new()
    {
        Node = new NodeId(node),
        Incarnation = 1,
        Session = 77,
        Sequence = sequence,
        AdoptedTerm = new Term(3),
        Demands = [new PermitDemand(Key, 0, 0, 5, 50)],
    };

    private GranterOutput Advance()
    {
        _output.Clear();
        _granter.Advance(_now, _output);
        _number = _output.Responses.Select(response => response.Number).Append(_number).Max();
        return _output;
    }
}
