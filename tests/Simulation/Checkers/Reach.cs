namespace TimeMachine.Simulation.Checkers;

/// <summary>The interesting states. A campaign that never reached one of them proves nothing about it.</summary>
public enum Reach
{
    /// <summary>A create whose outcome stayed unknown to its client turned out to be committed.</summary>
    UnknownCreateAppeared,

    /// <summary>A claim was unresolved when its group changed leaders.</summary>
    ClaimInFlightAtLeaderChange,

    /// <summary>A new claim took the place of an inherited one.</summary>
    ClaimSuperseded,

    /// <summary>A claim was released because nothing was sent.</summary>
    ClaimReleased,

    /// <summary>A delete met a claimed job and answered stopped.</summary>
    StopOfClaimed,

    /// <summary>A late outcome turned unknown into the truth.</summary>
    LateOutcomeOfUnknown,

    /// <summary>A repeated request id was committed twice and answered from the first.</summary>
    RequestIdRepeated,

    /// <summary>A repeat came after its job had forgotten the request, and had no effect.</summary>
    LateRepeatRefused,

    /// <summary>A job was filed under its route's backlog.</summary>
    RefiledToBacklog,

    /// <summary>A job expired.</summary>
    Expired,

    /// <summary>A job ended dead.</summary>
    DeadLetter,

    /// <summary>A dead or unknown job was sent again by the user.</summary>
    Redriven,

    /// <summary>A job ended unknown.</summary>
    Unknown,

    /// <summary>An attempt failed and a retry was planned.</summary>
    Retried,

    /// <summary>A job ran by the user's wish.</summary>
    RunNow,

    /// <summary>A delivered job was sent again.</summary>
    Replayed,

    /// <summary>The next attempt of a retrying job came forward by the user's wish.</summary>
    Hastened,

    /// <summary>A job was moved to another time.</summary>
    Moved,

    /// <summary>A cancel won.</summary>
    CancelWon,

    /// <summary>A cancel or an upsert came too late.</summary>
    TooLate,

    /// <summary>A scheduled job was replaced.</summary>
    Replaced,

    /// <summary>A recipient saw one key twice.</summary>
    Duplicate,

    /// <summary>A recipient answered after the client's timeout.</summary>
    AnsweredLate,

    /// <summary>A recipient dropped the connection after it had read the request.</summary>
    DroppedAfterReading,

    /// <summary>A client forgot an open request.</summary>
    ClientCrashed,

    /// <summary>A pause or a delete of a route was confirmed.</summary>
    RoutePaused,

    /// <summary>A route was deleted.</summary>
    RouteDeleted,

    /// <summary>A route was not deleted, since it had unfinished jobs.</summary>
    RouteInUse,

    /// <summary>A create named a route that was deleted, or fenced since its node looked.</summary>
    CreateFenced,

    /// <summary>A job's route was gone at its admission.</summary>
    RouteGone,

    /// <summary>A job's route was deleted, and another had its name when the job was due.</summary>
    RouteReborn,

    /// <summary>A log lost its uncommitted tail to another leader.</summary>
    LogTruncated,

    /// <summary>A snapshot took the place of a log.</summary>
    SnapshotInstalled,

    /// <summary>A leader was elected.</summary>
    Elected,

    /// <summary>A configuration entry was committed.</summary>
    MembershipChanged,

    /// <summary>A replica died for ever.</summary>
    ReplicaDied,

    /// <summary>A leader handed its group over without an open claim.</summary>
    PlannedTransfer,

    /// <summary>A search returned a job.</summary>
    JobFound,

    /// <summary>A search or a count needed a further page.</summary>
    QueryContinued,

    /// <summary>A job's retention ended.</summary>
    RetentionEnded,

    /// <summary>A bulk operation changed a job.</summary>
    ChangedByOperation,

    /// <summary>A bulk operation handled a job that had changed since its start.</summary>
    CoveredAfterChange,

    /// <summary>The start of a bulk operation was applied again.</summary>
    OperationRepeated,

    /// <summary>A bulk operation was stopped after it had changed some jobs.</summary>
    OperationStopped,

    /// <summary>A bulk operation ended at its quota.</summary>
    OperationLimited,

    /// <summary>A schedule's time got no job.</summary>
    OccurrenceSkipped,

    /// <summary>A missed time got its job.</summary>
    OccurrenceCaughtUp,

    /// <summary>A time waited for an unfinished job.</summary>
    OccurrenceWaited,

    /// <summary>A change of a schedule removed a job that was not due yet.</summary>
    OccurrenceWithdrawn,

    /// <summary>The job of a new time replaced one that waited for a retry.</summary>
    OccurrenceReplaced,

    /// <summary>A local time occurred for the second time.</summary>
    OccurrenceRepeated,

    /// <summary>Other time-zone data changed a next time.</summary>
    OccurrenceMoved,

    /// <summary>A backfill created a job.</summary>
    Backfilled,

    /// <summary>A calendar interval created a job.</summary>
    OccurrenceOfCalendar,

    /// <summary>A job was due at its schedule's end, before its delay was over.</summary>
    OccurrenceAtEnd,

    /// <summary>An update skipped past times of the old timetable.</summary>
    OccurrenceDropped,

    /// <summary>A schedule was held for its paused route.</summary>
    ScheduleHeld,

    /// <summary>A schedule missed a deadline, and created its alert.</summary>
    Alerted,

    /// <summary>A success came before its deadline.</summary>
    SuccessInTime,

    /// <summary>A success ended a run of failures.</summary>
    SuccessAfterAlert,

    /// <summary>The end of an alert was reported.</summary>
    AlertEnded,

    /// <summary>A dead or unknown job got its notification.</summary>
    Notified,

    /// <summary>A notification was given up on a route that has <c>on_dead</c> itself.</summary>
    NotificationGivenUp,

    /// <summary>A worker learned from an extend that its job was cancelled.</summary>
    WorkerToldOfCancel,

    /// <summary>A job was done after its lease had lapsed.</summary>
    DoneAfterLapse,

    /// <summary>A job that every worker loses became dead.</summary>
    DeadlyJobDied,
}
