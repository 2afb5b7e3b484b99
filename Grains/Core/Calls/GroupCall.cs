using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Calls;

/// <summary>A validated request for the leader of a group. Each kind has a file in this folder with its fields, its
/// encoding, its feature level, its limits and its rule for repeats. Its result is a <see cref="JobAnswer"/>.</summary>
/// <remarks>Format: docs/formats/calls.md.</remarks>
public abstract record GroupCall
{
    /// <summary>The lowest feature level at which the call may be sent to another node.</summary>
    public virtual FeatureLevel LevelNeeded => FeatureLevel.Floor;

    /// <summary>Whether the call changes nothing.</summary>
    public abstract bool IsRead { get; }

    /// <summary>Whether the call may be sent again while an earlier try can still take effect.</summary>
    public abstract bool IsRepeatSafe { get; }

    public abstract CallLimits Limits { get; }

    /// <summary>Whether a leader's Unavailable is the call's result. Otherwise the call is tried again.</summary>
    public virtual bool IsUnavailableFinal => false;

    internal abstract void WriteFields(ByteWriter writer);
}
