namespace TimeMachine.Api.Endpoints.Databases;

/// <summary>The limits of a database.</summary>
internal class DatabaseLimits
{
    internal DatabaseLimits(DatabaseSpec? limits)
    {
        RoutesMax = limits?.RoutesMax;
        JobsMax = limits?.JobsMax;
        JobBytesMax = limits?.JobBytesMax;
        ClaimsMax = limits?.ClaimsMax;
        RequestBytesMax = limits?.RequestBytesMax;
        AllowNetworks = limits?.AllowNetworks?.ToList<string?>();
        FinishedRetentionMs = limits?.FinishedRetentionMs;
        DeadRetentionMs = limits?.DeadRetentionMs;
        KeepDelivered = limits is { KeepsDelivered: true } ? true : null;
    }

    /// <summary>The highest number of routes. A route of more than 4 KiB counts as several.</summary>
    [Range(1, int.MaxValue)]
    public long? RoutesMax { get; set; }

    /// <summary>The highest number of unfinished jobs.</summary>
    [Range(1, Limits.DatabaseLimitMax)]
    public long? JobsMax { get; set; }

    /// <summary>The highest number of bytes of stored jobs, including finished jobs that are still readable.</summary>
    [Range(1, Limits.DatabaseLimitMax)]
    public long? JobBytesMax { get; set; }

    /// <summary>The highest number of open deliveries on each node.</summary>
    [Range(1, int.MaxValue)]
    public long? ClaimsMax { get; set; }

    /// <summary>The memory for request bodies on each node, in bytes.</summary>
    [Range(Limits.RequestBytesMin, Limits.DatabaseLimitMax)]
    public long? RequestBytesMax { get; set; }

    /// <summary>The private networks, addresses and host names that webhooks may reach. Each must be in the setting
    /// <c>Webhooks:AllowNetworks</c>. Absent: all of that setting.</summary>
    /// <example>["10.0.0.0/8"]</example>
    [MaxLength(Limits.NetworksMax)]
    public List<string?>? AllowNetworks { get; set; }

    /// <summary>How long delivered, cancelled and expired jobs stay readable, in milliseconds.</summary>
    [Range(Limits.RetentionMsMin, Limits.RetentionMsMax)]
    public long? FinishedRetentionMs { get; set; }

    /// <summary>How long dead and unknown jobs stay readable, in milliseconds. By default, they stay until they are
    /// redriven or deleted.</summary>
    [Range(Limits.RetentionMsMin, Limits.RetentionMsMax)]
    public long? DeadRetentionMs { get; set; }

    /// <summary>True if the delivered jobs of all routes keep their meta and attempts until their retention ends, so
    /// that they can be replayed.</summary>
    public bool? KeepDelivered { get; set; }
}
