namespace TimeMachine.Simulation.Together;

/// <summary>What clients, operators and handlers do to a job.</summary>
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
