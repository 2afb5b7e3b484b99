namespace TimeMachine.Client;

/// <summary>Why a worker has canceled the token of a handler. The first reason stays.</summary>
public enum JobStopReason
{
    /// <summary>The token is not canceled.</summary>
    None,

    /// <summary>A client has cancelled the job.</summary>
    Cancelled,

    /// <summary>The route's timeout is over.</summary>
    TimedOut,

    /// <summary>The lease is lost or may have lapsed, so another worker may get the job.</summary>
    LeaseLost,

    /// <summary>The worker stops, and cannot wait any longer. Unless the handler returns an outcome, the job is
    /// postponed.</summary>
    WorkerStopping,
}
