namespace TimeMachine.Grains.Interfaces;

/// <summary>The operations that change one job.</summary>
public enum JobCallKind
{
    /// <summary>See <see cref="IJobsGrain.CreateAsync"/>.</summary>
    Create = 0,

    /// <summary>See <see cref="IJobsGrain.PutAsync"/>.</summary>
    Put = 1,

    /// <summary>See <see cref="IJobsGrain.DebounceAsync"/>.</summary>
    Debounce = 2,

    /// <summary>See <see cref="IJobsGrain.DeleteAsync"/>.</summary>
    Cancel = 3,

    /// <summary>See <see cref="IJobsGrain.MoveAsync"/>.</summary>
    Move = 4,

    /// <summary>See <see cref="IJobsGrain.RunAsync"/>.</summary>
    Run = 5,

    /// <summary>See <see cref="IJobsGrain.RedriveAsync"/>.</summary>
    Redrive = 6,

    /// <summary>See <see cref="IJobsGrain.ReplayAsync"/>.</summary>
    Replay = 7,

    /// <summary>See <see cref="IJobsGrain.GiveUpAsync"/>.</summary>
    GiveUp = 8,
}
