namespace TimeMachine.Client;

/// <summary>What a timer has replaced. The timer is set in each case.</summary>
public enum SetOutcome
{
    /// <summary>No job had its id.</summary>
    Created = 1,

    /// <summary>The recipient never got the old job.</summary>
    Replaced,

    /// <summary>The recipient has got the old job, or may have got it.</summary>
    ReplacedAfterAttempt,

    /// <summary>The old job was running, and goes on. The new job does not begin before that attempt ends.</summary>
    ReplacedWhileRunning,
}
