using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;
using static TimeMachine.Core.Triggering.SendEvent;
using static TimeMachine.Core.Triggering.SendState;

namespace TimeMachine.Core.Tests.Triggering;

public sealed class SendWindowTests
{
    private static readonly TriggerOptions Options = new() { ConnectionsPerRouteMax = 64 };
    private readonly SendWindow _window = new(Options);
    private MonoMs _now = new(1_000_000);

    [Fact]
    public void Each_event_leads_from_each_state_to_the_state_in_the_table()
    {
        SendState[] from = [Open, Suspect, Held, Paced];
        var expected = new Dictionary<SendEvent, SendState[]>
        {
            [Refused] = [Suspect, Held, Held, Paced],
            [DelayRequested] = [Held, Held, Held, Paced],
            [PaceRequested] = [Paced, Paced, Held, Paced],
            [Failing] = [Held, Held, Held, Paced],
            [ProbeAccepted] = [Open, Open, Open, Paced],
            [PaceEnded] = [Open, Suspect, Held, Held],
            [JobsAtFault] = [Open, Open, Open, Open],
        };

        Assert.Equal(Enum.GetValues<SendState>(), from);
        Assert.All(Enum.GetValues<SendEvent>(), happened =>
            Assert.Equal(expected[happened], from.Select(state => SendWindow.Next(state, happened))));
    }

    [Fact]
    public void The_results_of_attempts_lead_through_all_states()
    {
        Action<int> refuse = probe => _window.OnRefused(probe, askedMs: 0, isRepeated: false, _now);
        Action<int> delay = probe => _window.OnRefused(probe, askedMs: 1_000, isRepeated: false, _now);
        Action<int> accept = probe => _window.OnAccepted(probe, openCount: 1, _now);
        Action<int> acceptEarlier = _ => _window.OnAccepted(probe: 0, openCount: 2, _now);
        var states = new List<SendState>();

        foreach (var respond in new[] { refuse, refuse, accept, delay, accept, acceptEarlier, accept })
        {
            _now += _window.HeldForMs(_now);
            var probe = _window.Begin(isOvertaking: false, _now);
            respond(probe);
            _window.End(probe, isOvertaking: false);
            states.Add(_window.State);
        }

        Assert.Equal([Suspect, Held, Open, Paced, Paced, Held, Open], states);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(120_000, false)]
    public void It_keeps_a_requested_pace_unless_the_route_was_idle(int idleMs, bool isHeld)
    {
        Accept(1);
        _window.OnRefused(probe: 0, askedMs: 2_000, isRepeated: false, _now);
        _now += 2_000 + idleMs;

        _window.OnAccepted(_window.Begin(isOvertaking: false, _now), openCount: 1, _now);

        Assert.Equal(isHeld, _window.IsHeld);
    }

    [Fact]
    public void It_doubles_with_each_round_of_accepted_jobs_up_to_the_connections()
    {
        var sizes = new List<int>();
        for (var round = 0; round < 5; round++)
        {
            sizes.Add(_window.Size);
            Accept(_window.Size);
        }

        Assert.Equal([10, 20, 40, 64, 64], sizes);
    }

    [Fact]
    public void A_limit_below_the_usual_start_holds_from_the_start() =>
        Assert.Equal(3, new SendWindow(new TriggerOptions { ConnectionsPerRouteMax = 3 }).Size);

    [Fact]
    public void A_recipient_that_slows_down_under_its_load_gets_less_and_one_that_is_always_slow_does_not()
    {
        Accept(10);
        for (var i = 0; i < 15; i++)
        {
            _window.NoteDuration(i == 0 ? 5 : 6_000, timeoutMs: 10_000, isPassed: false, _now);
        }

        Assert.Equal(6, _window.Size);
        for (var i = 0; i < 3; i++)
        {
            _now += 10_000;
            _window.NoteDuration(6_000, timeoutMs: 10_000, isPassed: false, _now);
        }

        Accept(6);
        Assert.Equal(11, _window.Size);
    }

    [Fact]
    public void A_recipient_that_gets_few_jobs_earns_no_more_than_it_uses()
    {
        for (var i = 0; i < 100; i++)
        {
            _window.OnAccepted(probe: 0, openCount: 2, _now);
        }

        Assert.Equal(10, _window.Size);
    }

    [Fact]
    public void What_was_earned_is_lost_after_two_minutes_without_an_accepted_job()
    {
        Accept(10);
        _now += Options.ProvenForMs;

        Assert.False(_window.HasRoom(10, _now));
        Assert.True(_window.HasRoom(9, _now));
    }

    [Fact]
    public void A_recipient_that_asks_for_time_gets_it_and_then_one_two_four_jobs()
    {
        Accept(40);
        _window.OnRefused(probe: 0, askedMs: 7_200_000, isRepeated: false, _now);
        Assert.False(_window.HasRoom(0, _now + 7_199_999));
        _now += 7_200_000;
        Assert.True(_window.HasRoom(0, _now));
        var probe = _window.Begin(isOvertaking: false, _now);
        Assert.False(_window.HasRoom(1, _now));

        _window.OnAccepted(probe, openCount: 1, _now);

        var sizes = new List<int> { _window.Size };
        Accept(1);
        sizes.Add(_window.Size);
        Accept(2);
        sizes.Add(_window.Size);
        Assert.Equal([1, 2, 4], sizes);
    }

    [Fact]
    public void Probes_that_fail_come_at_longer_intervals_of_five_seconds_at_most()
    {
        _window.OnRefused(probe: 0, askedMs: 0, isRepeated: false, _now);
        var waits = new List<long>();
        for (var i = 0; i < 9; i++)
        {
            waits.Add(_window.HeldForMs(_now));
            _now += waits[^1];
            Assert.True(_window.HasRoom(0, _now));
            var probe = _window.Begin(isOvertaking: false, _now);
            _window.OnRefused(probe, askedMs: 0, isRepeated: false, _now);
            _window.End(probe, isOvertaking: false);
        }

        Assert.Equal([0, 100, 200, 400, 800, 1_600, 3_200, 5_000, 5_000], waits);
    }

    [Fact]
    public void What_was_sent_before_a_hold_neither_ends_nor_prolongs_it()
    {
        _window.OnRefused(probe: 0, askedMs: 3_000, isRepeated: false, _now);

        _window.OnRefused(probe: 0, askedMs: 0, isRepeated: false, _now + 10);
        _window.OnAccepted(probe: 0, openCount: 5, _now + 20);

        Assert.True(_window.IsHeld);
        Assert.Equal(3_000, _window.HeldForMs(_now));
    }

    [Fact]
    public void An_accepted_probe_does_not_shorten_the_time_that_was_asked_for_meanwhile()
    {
        _window.OnRefused(probe: 0, askedMs: 1_000, isRepeated: false, _now);
        _now += 1_000;
        var probe = _window.Begin(isOvertaking: false, _now);
        _window.OnRefused(probe: 0, askedMs: 3_000, isRepeated: false, _now);

        _window.OnAccepted(probe, openCount: 1, _now);

        Assert.False(_window.HasRoom(0, _now + 2_999));
        Assert.True(_window.HasRoom(0, _now + 3_000));
    }

    [Fact]
    public void A_probe_is_not_written_if_an_earlier_request_was_just_told_to_wait()
    {
        _window.OnRefused(probe: 0, askedMs: 1_000, isRepeated: false, _now);
        _now += 1_000;
        var probe = _window.Begin(isOvertaking: false, _now);
        Assert.True(_window.MayWrite(probe, _now));

        _window.OnRefused(probe: 0, askedMs: 3_000, isRepeated: false, _now);

        Assert.False(_window.MayWrite(probe, _now));
    }

    [Fact]
    public void A_probe_of_an_earlier_hold_does_not_end_a_later_one()
    {
        _window.OnRefused(probe: 0, askedMs: 0, isRepeated: false, _now);
        var early = _window.Begin(isOvertaking: false, _now);
        _window.OnRefused(probe: 0, askedMs: 60_000, isRepeated: false, _now);

        _window.OnAccepted(early, openCount: 1, _now);

        Assert.Equal(60_000, _window.HeldForMs(_now));
        Assert.False(_window.MayWrite(early, _now));
    }

    [Fact]
    public void Different_jobs_that_fail_in_a_row_hold_the_route_and_one_that_fails_often_does_not()
    {
        for (var i = 0; i < 100; i++)
        {
            _window.OnFailed(JobKey.Of("db", "jobs", "same"), probe: 0, askedMs: 0, _now);
        }

        Assert.False(_window.IsHeld);
        for (var i = 0; i < Options.FailuresToHold; i++)
        {
            _window.OnFailed(JobKey.Of("db", "jobs", "j" + i), probe: 0, askedMs: 0, _now);
        }

        Assert.True(_window.IsHeld);
    }

    private void Accept(int count)
    {
        for (; count > 0; count--)
        {
            _window.OnAccepted(probe: 0, _window.Size, _now);
        }
    }
}
