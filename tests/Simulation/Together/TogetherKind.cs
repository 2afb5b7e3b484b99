namespace TimeMachine.Simulation.Together;

/// <summary>What can go wrong in a run. It decides from when on the rules about time apply.</summary>
internal enum TogetherKind
{
    /// <summary>Only the jobs of workers fail, so no route is held. All rules apply throughout the run.</summary>
    Punctual,

    /// <summary>Webhooks fail too.</summary>
    Failing,

    /// <summary>Webhooks fail, nodes are killed or frozen, and all clocks step.</summary>
    Faulty,
}
