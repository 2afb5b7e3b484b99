namespace TimeMachine.Core.Triggering;

/// <summary>The totals of a trigger engine since its start.</summary>
public sealed class TriggerCounters
{
    /// <summary>Due jobs that only a sweep found. Any value above 0 indicates a bug.</summary>
    public long WheelMissed { get; internal set; }

    /// <summary>Claims that were proposed, whether or not they were committed.</summary>
    public long ClaimsProposed { get; internal set; }

    /// <summary>Claims that had no effect when applied.</summary>
    public long ClaimsRefused { get; internal set; }

    /// <summary>Attempts that were allowed to write their request.</summary>
    public long SendsBegun { get; internal set; }

    /// <summary>Claims that were released without a write, so that their jobs wait again.</summary>
    public long SendsReleased { get; internal set; }

    /// <summary>Open claims that were inherited from earlier leaders.</summary>
    public long ClaimsInherited { get; internal set; }

    /// <summary>Jobs that were proposed for a move to their route's backlog.</summary>
    public long JobsRefiled { get; internal set; }

    /// <summary>Jobs whose expiry was proposed.</summary>
    public long JobsExpired { get; internal set; }

    /// <summary>How many times the window was halved because memory was full.</summary>
    public long WindowHalved { get; internal set; }
}
