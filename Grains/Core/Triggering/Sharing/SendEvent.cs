namespace TimeMachine.Core.Triggering;

/// <summary>A conclusion from the result of an attempt, which may change the route's <see cref="SendState"/>.</summary>
internal enum SendEvent
{
    /// <summary>The recipient refused a job or could not be reached, and requested no delay for the route.</summary>
    Refused,

    /// <summary>The recipient requested a delay for the whole route.</summary>
    DelayRequested,

    /// <summary>It requested a short delay, and has accepted exactly one job since the previous hold.</summary>
    PaceRequested,

    /// <summary>Many different jobs or lanes have failed in a row, or a probe has failed.</summary>
    Failing,

    /// <summary>The recipient accepted a probe. While the route is suspect, any request counts as one.</summary>
    ProbeAccepted,

    /// <summary>The paced state must end, because it has reached its limit, the recipient has accepted a second job,
    /// or the refusal concerned only one lane.</summary>
    PaceEnded,

    /// <summary>An untried job was accepted, or the probes have come back to one of a few failed jobs.</summary>
    JobsAtFault,
}
