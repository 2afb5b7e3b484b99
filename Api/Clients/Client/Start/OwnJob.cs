namespace TimeMachine.Client;

/// <summary>A job or a schedule for which the start may be waiting.</summary>
internal sealed class OwnJob(OwnKey key, DateTimeOffset dueAt)
{
    public OwnKey Key => key;

    /// <summary>The start cannot have waited for it in vain before this time.</summary>
    public DateTimeOffset DueAt { get; set; } = dueAt;

    /// <summary>Whether a handler of this process has ended it.</summary>
    public bool IsHandled { get; set; }
}

internal readonly record struct OwnKey(string Collection, string Id, bool IsSchedule);
