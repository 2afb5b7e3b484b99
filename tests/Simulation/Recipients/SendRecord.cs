namespace TimeMachine.Simulation.Recipients;

/// <summary>One request from its socket write to its end at the sender.</summary>
/// <param name="info">The request.</param>
/// <param name="startUs">True time of the socket write.</param>
/// <param name="plan">What the recipient will do.</param>
public sealed class SendRecord(SendInfo info, long startUs, RecipientPlan plan)
{
    /// <summary>The request.</summary>
    public SendInfo Info { get; } = info;

    /// <summary>True time of the socket write.</summary>
    public long StartUs { get; } = startUs;

    /// <summary>What the recipient did with it.</summary>
    public RecipientPlan Plan { get; } = plan;

    /// <summary>True time of the end at the sender; <see cref="long.MaxValue"/> while it is open.</summary>
    public long EndUs { get; internal set; } = long.MaxValue;

    /// <summary>The route's timeout with the extensions that the node has granted, in ms.</summary>
    public long TimeoutMs { get; internal set; } = info.TimeoutMs;

    /// <summary>How it ended for its sender.</summary>
    public SenderSaw Saw { get; internal set; }

    /// <summary>The HTTP status that the sender saw, or 0.</summary>
    public int SawStatus { get; internal set; }

    /// <summary>Whether the sender's node held the route both before and after it learned the result.</summary>
    public bool EndedInHold { get; internal set; }

    /// <summary>Whether the recipient read the request.</summary>
    public bool WasRead => Plan.IsRead;

    /// <summary>Whether the recipient failed the job: no response, or a refusal of this job and not of any.</summary>
    public bool HasFailedJob =>
        Saw is SenderSaw.Timeout or SenderSaw.Broken or SenderSaw.Crash || SawStatus is 410 or 500;

    /// <summary>Whether the sender saw success.</summary>
    public bool SawSuccess => Saw == SenderSaw.Status && SawStatus is >= 200 and < 300;
}
