using System.IO;
using System.Linq;
using TimeMachine.Core.Log;

namespace TimeMachine.Core.Loop;

/// <summary>Drives a renewal of the log, after which no slot holds an earlier byte. See NodeLog.Renewal.cs.</summary>
/// <param name="loop">The node.</param>
/// <param name="ports">Its machine.</param>
/// <param name="checkpointMs">The time in which each applied entry normally gets into a checkpoint.</param>
internal sealed class LogRenewal(NodeLoop loop, LoopPorts ports, long checkpointMs)
{
    /// <summary>A renewal that makes no progress for this many times <c>checkpointMs</c> is given up. It would
    /// otherwise keep a full log busy with copying.</summary>
    private const int PatienceFactor = 3;

    private MonoMs _giveUpAt;
    private bool _isWiping;

    public bool IsRunning => Log.IsRenewing;

    /// <summary>Why the latest renewal was given up; null if it was not.</summary>
    public string? Failure { get; private set; }

    private NodeLog Log => loop.Core.Engine.Log;

    public void Begin()
    {
        Failure = null;
        _giveUpAt = loop.Now + (PatienceFactor * checkpointMs);
        Log.BeginRenewal(copyFrom: loop.Now + checkpointMs);
        Advance(loop.Now);
    }

    /// <summary>Called at the end of each turn, and before the log can recycle anything for a new renewal.</summary>
    public void Advance(MonoMs now)
    {
        if (Log.IsRenewing && loop.Stopped.Keys.Any(Log.IsDamaged))
        {
            GiveUp("it has the only copy of the entries of a stopped vnode");
        }

        if (!Log.IsRenewing || _isWiping)
        {
            return;
        }

        if (Log.TryTakeWipe(out var slot))
        {
            _isWiping = true;
            ports.Background.Run(BackgroundKind.Merges, () => Wipe(slot));
        }
        else if (now >= _giveUpAt)
        {
            GiveUp("the log has too little free space");
        }
    }

    /// <summary>Runs in the background.</summary>
    private void Wipe(int slot)
    {
        try
        {
            ports.Scrub!.WipeSlot(slot);
            ports.Background.Post(() => EndWipe(slot, failure: null));
        }
        catch (IOException failure)
        {
            ports.Background.Post(() => EndWipe(slot, failure));
        }
    }

    private void EndWipe(int slot, IOException? failure)
    {
        _isWiping = false;
        _giveUpAt = loop.Now + (PatienceFactor * checkpointMs);
        Log.OnWiped(slot, succeeded: failure is null);
        if (failure is not null)
        {
            loop.NoteDiskError(GroupId.System, failure);
            GiveUp(failure.Message);
        }
    }

    private void GiveUp(string reason)
    {
        Failure = reason;
        Log.CancelRenewal();
    }
}
