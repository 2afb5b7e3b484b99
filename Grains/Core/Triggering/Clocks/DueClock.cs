namespace TimeMachine.Core.Triggering;

/// <summary>The clock that decides when jobs are due: monotonic time plus an anchor.</summary>
/// <remarks>A small step of the wall clock is adopted at once. A large step is adopted only if a majority of the wall
/// clocks agree. A group uses the lower median of its voters' due clocks, so one wrong clock of three never triggers a
/// job early.</remarks>
public sealed class DueClock(NodeId self, DueClockOptions options)
{
    public const int VotersMax = 64;

    /// <summary>Time is divided into spans of this many ms. A reading counts in its span and in the next.</summary>
    private const int SpanMs = 50;

    /// <summary>If a peer's clock seems to fall behind by more than this many ms, it may have stepped back.</summary>
    private const int DelayMsMax = 20;

    private readonly List<Reading> _peers = [];
    private long _anchorMs;
    private long _wallOffsetMs;
    private bool _isSet;

    /// <summary>Records this node's two clocks, read at the same moment. The first sample sets the anchor.</summary>
    public void Sample(MonoMs mono, UnixMs wall)
    {
        _wallOffsetMs = wall.Value - mono.Value;
        var stepMs = _wallOffsetMs - _anchorMs;
        var isSmall = Math.Abs(stepMs) <= options.StepMs;
        if (!_isSet || isSmall || IsMajorityNear(wall, mono))
        {
            _anchorMs = _wallOffsetMs;
            _isSet = true;
        }
    }

    /// <summary>Records a peer's due clock and wall clock as of the moment when it sent them. Network delay makes them
    /// look late, never early. Readings from this node and out-of-order readings are ignored.</summary>
    public void OnPeerReading(NodeId peer, UnixMs peerDueNow, UnixMs peerWallNow, MonoMs receivedAt)
    {
        if (peer == self)
        {
            return;
        }

        var reading = new Reading(
            peer, peerDueNow.Value - receivedAt.Value, peerWallNow.Value - receivedAt.Value, receivedAt);
        var at = IndexOf(peer);
        if (at < 0)
        {
            _peers.Add(reading);
        }
        else if (receivedAt >= _peers[at].ReceivedAt)
        {
            _peers[at] = reading.After(_peers[at]);
        }
    }

    /// <summary>Forgets all other nodes. A cluster of one node must follow its only wall clock.</summary>
    public void ForgetPeers() => _peers.Clear();

    /// <summary>This node's due clock.</summary>
    /// <exception cref="InvariantViolationException">No sample was taken yet.</exception>
    public UnixMs Own(MonoMs mono)
    {
        Invariant.Require(_isSet);
        return new UnixMs(mono.Value + _anchorMs);
    }

    /// <summary>This node's wall clock, extrapolated from the last sample. It is sent to the peers, and never used to
    /// trigger jobs.</summary>
    public UnixMs Wall(MonoMs mono) => new(mono.Value + _wallOffsetMs);

    /// <summary>How far the due clock is ahead of this node's wall clock, in ms; negative if behind. It stays large
    /// only while the wall clock differs from those of a majority.</summary>
    public long AheadOfWallMs => _anchorMs - _wallOffsetMs;

    /// <summary>Gets a group's due clock: the lower median of its voters' fresh clocks, including this node's.
    /// <paramref name="voters"/> must not contain duplicates.</summary>
    /// <returns>False if no majority of the voters has a fresh clock. No job may be triggered then.</returns>
    public bool TryNow(ReadOnlySpan<NodeId> voters, MonoMs mono, out UnixMs now)
    {
        Invariant.Require(voters.Length <= VotersMax);
        Span<long> clocks = stackalloc long[voters.Length];
        var count = 0;
        foreach (var voter in voters)
        {
            if (TryRead(voter, mono, out clocks[count]))
            {
                count++;
            }
        }

        now = default;
        var isMajority = count > voters.Length / 2;
        if (!isMajority)
        {
            return false;
        }

        now = new UnixMs(LowerMedian(clocks[..count]));
        return true;
    }

    /// <summary>Returns the highest of all fresh due clocks. It must never be used to trigger jobs.</summary>
    public UnixMs Highest(MonoMs mono)
    {
        var highest = Own(mono).Value;
        foreach (var peer in _peers)
        {
            if (TryRead(peer.Node, mono, out var clock))
            {
                highest = Math.Max(highest, clock);
            }
        }

        return new UnixMs(highest);
    }

    /// <summary>This node's due clock minus the lower median of all fresh clocks, in ms.</summary>
    public long SkewMs(MonoMs mono) => Own(mono).Value - MedianOfAll(mono);

    /// <summary>Whether this node's clock is close enough to the median for the node to lead.</summary>
    public bool MayLead(MonoMs mono) => Math.Abs(SkewMs(mono)) <= options.LeadSkewMs;

    /// <summary>Whether a node has a fresh clock that is close enough to the median. Leadership is transferred only to
    /// such nodes.</summary>
    public bool MayLead(NodeId node, MonoMs mono) =>
        TryRead(node, mono, out var clock) && Math.Abs(clock - MedianOfAll(mono)) <= options.LeadSkewMs;

    private long MedianOfAll(MonoMs mono)
    {
        var clocks = new long[_peers.Count + 1];
        clocks[0] = Own(mono).Value;
        var count = 1;
        foreach (var peer in _peers)
        {
            if (TryRead(peer.Node, mono, out clocks[count]))
            {
                count++;
            }
        }

        return LowerMedian(clocks.AsSpan(0, count));
    }

    /// <summary>Returns whether a majority of the wall clocks agree with a new wall time.</summary>
    /// <remarks>
    /// This must compare the peers' wall clocks, although jobs are triggered by due clocks. With due clocks:
    /// <list type="number">
    /// <item>An operator corrects the wall clocks of all nodes by one hour.</item>
    /// <item>Each node waits for a majority of the due clocks to show the new time.</item>
    /// <item>A due clock shows the new time only after it has adopted the step, so no node can be the first.</item>
    /// <item>The cluster keeps triggering every job an hour early or late.</item>
    /// </list>
    /// <c>CommonStepTests</c> and the simulator's rule <c>clock-follow</c> detect this.
    /// <para>An unresponsive peer counts in the total only for <see cref="DueClockOptions.RememberMs"/>, so that nodes
    /// that have left cannot block a step forever. A partitioned node then becomes a majority of one, and would adopt
    /// any wrong step. So a node that knows any peer needs at least one peer to agree. See the test
    /// <c>However_long_it_is_cut_off_it_does_not_adopt_a_step_by_itself</c>.</para>
    /// </remarks>
    private bool IsMajorityNear(UnixMs wall, MonoMs mono)
    {
        var (near, all) = (1, 1);
        foreach (var peer in _peers)
        {
            all += mono - peer.ReceivedAt <= options.RememberMs ? 1 : 0;
            var apartMs = mono.Value + peer.WallOffsetMs - wall.Value;
            near += IsFresh(peer, mono) && Math.Abs(apartMs) <= options.LeadSkewMs ? 1 : 0;
        }

        return near * 2 > all && (near > 1 || _peers.Count == 0);
    }

    private bool TryRead(NodeId node, MonoMs mono, out long clock)
    {
        clock = mono.Value + _anchorMs;
        if (node == self)
        {
            return _isSet;
        }

        var at = IndexOf(node);
        if (at < 0)
        {
            return false;
        }

        var peer = _peers[at];

        // A reading that has waited in a queue makes its clock look late, so the least delayed recent one counts. But
        // an older reading does not show a later step back, so it is capped by this node's clock.
        clock = mono.Value + Math.Max(peer.DueOffsetMs, Math.Min(peer.BestOffsetMsAt(mono), _anchorMs));
        return IsFresh(peer, mono);
    }

    private int IndexOf(NodeId peer)
    {
        var at = _peers.Count - 1;
        while (at >= 0 && _peers[at].Node != peer)
        {
            at--;
        }

        return at;
    }

    private bool IsFresh(in Reading peer, MonoMs mono) => mono - peer.ReceivedAt <= options.ReadingAgeMs;

    private static long LowerMedian(Span<long> clocks)
    {
        // Every turn asks this for three voters.
        if (clocks is [var first, var second, var third])
        {
            return Math.Max(Math.Min(first, second), Math.Min(Math.Max(first, second), third));
        }

        clocks.Sort();
        return clocks[(clocks.Length - 1) / 2];
    }

    private readonly record struct Reading(NodeId Node, long DueOffsetMs, long WallOffsetMs, MonoMs ReceivedAt)
    {
        /// <summary>The highest due offset in this reading's span.</summary>
        private long SpanOffsetMsMax { get; init; } = DueOffsetMs;

        /// <summary>The highest due offset in this reading's span and in the one before.</summary>
        private long TwoSpansOffsetMsMax { get; init; } = DueOffsetMs;

        /// <summary>Returns the highest due offset of the readings that still count.</summary>
        public long BestOffsetMsAt(MonoMs now) => SpansUntil(now) switch
        {
            <= 0 => TwoSpansOffsetMsMax,
            1 => SpanOffsetMsMax,
            _ => DueOffsetMs,
        };

        /// <summary>Returns a copy of this reading that includes the highest offsets of recent readings.</summary>
        public Reading After(in Reading last) => Replaces(last) ? this : this with
        {
            SpanOffsetMsMax = SpansSince(last) == 0 ? Math.Max(DueOffsetMs, last.SpanOffsetMsMax) : DueOffsetMs,
            TwoSpansOffsetMsMax = Math.Max(DueOffsetMs, last.BestOffsetMsAt(ReceivedAt)),
        };

        private bool Replaces(in Reading last) =>
            SpansSince(last) > 1 || last.BestOffsetMsAt(ReceivedAt) - DueOffsetMs > DelayMsMax;

        private long SpansSince(in Reading last) => last.SpansUntil(ReceivedAt);

        private long SpansUntil(MonoMs now) => (now.Value / SpanMs) - (ReceivedAt.Value / SpanMs);
    }
}
