namespace TimeMachine.Cli.Backups;

/// <param name="Path">The backup.</param>
/// <param name="Database">The only database to restore; null for all.</param>
internal sealed record RestoreOptions(string Path, string? Database)
{
    /// <summary>What becomes of overdue jobs; null to ask.</summary>
    public string? Overdue { get; init; }

    /// <summary>Whether the cluster may have databases already.</summary>
    public bool MayMerge { get; init; }

    /// <summary>Whether jobs come back that were cancelled after the backup.</summary>
    public bool RestoresCancelled { get; init; }

    /// <summary>Whether the operator knows that the backup's paused routes have sent nothing since it began.</summary>
    public bool HaveStayedPaused { get; init; }

    /// <summary>Whether the operator knows that the old nodes have done nothing since the backup began.</summary>
    public bool HasStayedStopped { get; init; }

    /// <summary>Whether existing routes are rolled back to the backup.</summary>
    public bool ReplacesRoutes { get; init; }

    /// <summary>Whether a cluster that is in use takes more than the limits of its databases allow.</summary>
    public bool IgnoresLimits { get; init; }

    public bool IsDryRun { get; init; }

    /// <exception cref="FormatException">An option belongs to another kind of restore.</exception>
    public void CheckForFill()
    {
        if (Overdue is not null || MayMerge || RestoresCancelled || HaveStayedPaused || HasStayedStopped
            || ReplacesRoutes || IgnoresLimits)
        {
            throw new FormatException(
                "--fill sends no job and replaces nothing, so it takes only --db and --dry-run.");
        }
    }

    /// <summary>Returns the time before which due jobs expire; null for none.</summary>
    /// <exception cref="FormatException">The text is not a valid choice.</exception>
    public static long? ExpireBefore(string? choice, long nowMs) => choice?.Trim() switch
    {
        "send" => null,
        "expire" => nowMs + 1,
        [>= '0' and <= '9' or '-', ..] time => Values.TimeMsOf(time),
        _ => throw new FormatException(
            "Give --overdue send, --overdue expire, or a time such as --overdue 2027-01-31T18:00Z. "
            + "Nothing was restored."),
    };
}
