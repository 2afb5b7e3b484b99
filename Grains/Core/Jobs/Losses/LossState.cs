namespace TimeMachine.Core.Jobs.Losses;

/// <summary>Whether a backup can fill the losses of a group. Numbers are stable and append-only.</summary>
public enum LossState : byte
{
    /// <summary>The group has lost nothing.</summary>
    None = 0,

    /// <summary>All losses were recorded before the backup began, so it lacks their rows too.</summary>
    Earlier = 1,

    /// <summary>The backup has already filled the later losses.</summary>
    Filled = 2,

    /// <summary>The backup can fill a loss.</summary>
    Open = 3,
}
