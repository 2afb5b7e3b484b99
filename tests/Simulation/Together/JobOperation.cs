namespace TimeMachine.Simulation.Together;

/// <summary>The operations of clients, operators and handlers on a job.</summary>
internal enum JobOperation
{
    Create,
    Put,
    Debounce,
    Batch,
    Move,
    Run,
    Cancel,
    GiveUp,
    Redrive,
    Replay,
    BulkMove,
    BulkRun,
    BulkCancel,
    BulkDelete,
    BulkRedrive,
    BulkReplay,
    Restore,
    Pause,
    LaneLimits,
    OwnId,
    Postpone,
    Release,
}
