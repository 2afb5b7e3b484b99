using TimeMachine.Core.Permits;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.SystemGroup;

/// <summary>Spaces the reads, or the proposals, of the <see cref="PermitGranter"/> in a large cluster.</summary>
/// <remarks>Each of them costs the leader a message to every node, and a response. More nodes also ask more often, so
/// the leader's work would grow with the square of their number. The pause grows by 1 ms for each node, which keeps
/// that work constant.</remarks>
internal sealed class RoundPace
{
    /// <summary>A permit is renewed long before it ends, even after this pause.</summary>
    private const int PauseMsMax = PermitTiming.RequestEveryMs / 3;

    /// <summary>Unused time is saved up to this much, so that only a lasting load is slowed down.</summary>
    private const int SavedMsMax = 200;

    private MonoMs _nextAt;
    private bool _isWaiting;

    /// <summary>When the round that <see cref="MayBegin"/> has refused may begin.</summary>
    public MonoMs NextDeadline => _isWaiting ? _nextAt : MonoMs.Never;

    public bool MayBegin(MonoMs now)
    {
        _isWaiting = now < _nextAt;
        return !_isWaiting;
    }

    /// <summary>Begins the pause. A cluster in which all nodes vote needs none.</summary>
    public void OnBegun(int nodeCount, MonoMs now)
    {
        var pauseMs = Math.Clamp(nodeCount - Configuration.VotersMax, 0, PauseMsMax);
        _nextAt = new MonoMs(Math.Max(_nextAt.Value, now.Value - SavedMsMax) + pauseMs);
    }
}
