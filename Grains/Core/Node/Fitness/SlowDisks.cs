using TimeMachine.Core.Cluster;
using TimeMachine.Core.Peers;

namespace TimeMachine.Core.Node;

/// <summary>Finds out whether this node's disks are slow, and whether another node's are much quicker.</summary>
/// <remarks>The health needs only the first answer. Leaders move only on the second, because a move between equally
/// slow disks helps no job. See docs/adr/0044-leaders-move-to-nodes-that-can-send.md.</remarks>
/// <param name="node">This node.</param>
/// <param name="dataDisk">Knows the work that waits for the data disk.</param>
/// <param name="peers">The other nodes. The caller keeps the list up to date.</param>
internal sealed class SlowDisks(NodeContext node, DataDiskWatch dataDisk, List<NodeId> peers)
{
    /// <summary>A peer is quicker if this node's usual wait is this many times the peer's longest one.</summary>
    private const int QuickerFactor = 3;

    /// <summary>The health names a disk that stays slow for this time, so a short stall raises no alert.</summary>
    private const int ReportedAfterMs = 2_400;

    private const int ReportedGapMs = 600;

    /// <summary>A job's wait counts as a sample from this length on. A shorter one only starts probes, because it may
    /// consist of many quick reads, and the next leader would need those too.</summary>
    private const int JobWaitMsMax = 1_000;

    private readonly DiskPace _log = new();
    private readonly DiskPace _data = new();
    private readonly Symptom _slowLog = new(ReportedAfterMs, ReportedGapMs, Fitness.LingerMs);
    private readonly Symptom _slowData = new(ReportedAfterMs, ReportedGapMs, Fitness.LingerMs);
    private readonly Symptom _outpaced = new(lastingMs: 0, gapMs: 0, Fitness.LingerMs);
    private MonoMs _sharedStallUntil;
    private MonoMs? _probeBegunAt;

    /// <summary>The disks that the health names.</summary>
    public DiskKinds Reported =>
        (_slowLog.IsLasting ? DiskKinds.Log : DiskKinds.None)
        | (_slowData.IsLasting ? DiskKinds.Data : DiskKinds.None);

    /// <summary>Whether a disk is slow, and a node that takes leaders is quicker.</summary>
    public bool IsOutpaced => _outpaced.IsLasting;

    /// <summary>Whether a disk of this node or of another one may be slow.</summary>
    public bool AreSuspected => _log.IsSuspected || _data.IsSuspected;

    private long UsualMs => Math.Max(_log.UsualMs, _data.UsualMs);

    private int ElectionMinMs => node.Options.Engine.Raft.ElectionMinMs;

    private int ElectionMaxMs => node.Options.Engine.Raft.ElectionMaxMs;

    public DiskWaits WaitsOf(MonoMs now) =>
        new(_log.LongestMs, _data.LongestMs, IsLogStalled: node.Engine.UnsyncedMs(now) > ElectionMaxMs);

    /// <summary>Returns whether a disk is too slow for more leaders, however slow the other nodes' disks are.</summary>
    public bool AreVerySlow(MonoMs now) => Math.Max(UsualMs, node.Engine.UnsyncedMs(now)) > ElectionMinMs;

    /// <summary>Returns whether the log disk hangs, while that of another node may work.</summary>
    public bool HangsAlone(MonoMs now) => node.Engine.UnsyncedMs(now) > 3 * ElectionMaxMs && now >= _sharedStallUntil;

    /// <summary>Returns whether a peer would keep jobs waiting far less than a slow disk of this node does.</summary>
    public bool IsQuicker(NodeId peer, MonoMs now) =>
        (_log.IsStillSlow || _data.IsStillSlow) && IsQuickerBy(QuickerFactor, peer, now);

    /// <summary>A node with a slow disk needs the waits of the others, which may not have used that disk lately.
    /// </summary>
    public void OnPeerWaits(DiskWaits waits, MonoMs now)
    {
        if (waits.LogMs >= DiskPace.SlowMs)
        {
            _log.Suspect(now);
        }

        if (waits.DataMs >= DiskPace.SlowMs)
        {
            _data.Suspect(now);
        }
    }

    /// <summary>Called before a read ends, because it may have been open for most of the time between two turns.
    /// </summary>
    public void CheckJobWait(MonoMs now)
    {
        if (dataDisk.JobWaitMs(now) >= DiskPace.SlowMs)
        {
            _data.Suspect(now);
        }
    }

    /// <summary>Returns whether the caller must read the data disk once, and then call <see cref="OnProbeEnded"/>.
    /// </summary>
    public bool TryBeginProbe(MonoMs now)
    {
        if (_probeBegunAt is not null || !_data.NeedsProbe(now))
        {
            return false;
        }

        _probeBegunAt = now;
        return true;
    }

    public void OnProbeEnded(MonoMs now)
    {
        _data.OnEnded(now - _probeBegunAt!.Value);
        _probeBegunAt = null;
    }

    public void Advance(MonoMs now)
    {
        MeasureLog(now);
        MeasureData(now);
        _slowLog.Observe(_log.IsSlow, now);
        _slowData.Observe(_data.IsSlow, now);
        _outpaced.Observe(UsualMs >= DiskPace.SlowMs && HasQuickerPeer(now), now);
        if (node.Engine.UnsyncedMs(now) > ElectionMaxMs && AreAllPeersStalled(now))
        {
            // The disks will not recover at exactly the same moment.
            _sharedStallUntil = now + ElectionMaxMs;
        }
    }

    private void MeasureLog(MonoMs now)
    {
        if (node.Engine.Syncs.TakeLongestMs() is { } endedMs)
        {
            _log.OnEnded(endedMs);
        }

        _log.Advance(node.Engine.Syncs.OpenMs(now), now);
        if (_log.NeedsProbe(now))
        {
            node.Engine.Log.RequestMarker();
        }
    }

    private void MeasureData(MonoMs now)
    {
        CheckJobWait(now);
        var probeMs = now - _probeBegunAt;
        var jobWaitMs = dataDisk.JobWaitMs(now);
        _data.Advance(jobWaitMs >= JobWaitMsMax ? Math.Max(jobWaitMs, probeMs ?? 0) : probeMs, now);
    }

    /// <summary>A smaller lead keeps the leaders away than moves them, so that a varying disk does not bring them back.
    /// </summary>
    private bool HasQuickerPeer(MonoMs now) => peers.Exists(peer =>
        node.Peers.TakesLeaders(peer, now) && (IsOutpaced ? IsQuickerBy(factor: 1, peer, now) : IsQuicker(peer, now)));

    private bool IsQuickerBy(int factor, NodeId peer, MonoMs now)
    {
        if (node.Peers.DiskWaitsOf(peer, now) is not { } waits)
        {
            // At a lower feature level, only a peer's offer to lead says that its disks are not very slow.
            return UsualMs > ElectionMinMs;
        }

        var isMeasured = (_log.IsSlow && waits.LogMs is not null) || (_data.IsSlow && waits.DataMs is not null);
        return isMeasured && Math.Max(waits.LogMs ?? 0, waits.DataMs ?? 0) < UsualMs / factor;
    }

    private bool AreAllPeersStalled(MonoMs now) =>
        peers.Count > 0 && peers.TrueForAll(peer => node.Peers.DiskWaitsOf(peer, now) is { IsLogStalled: true });
}
