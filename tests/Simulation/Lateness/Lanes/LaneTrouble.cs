namespace TimeMachine.Simulation.Lateness.Lanes;

/// <summary>What a recipient or worker does with the jobs of a bad lane.</summary>
internal enum LaneTrouble
{
    Refusing,

    /// <summary>It asks for a pause of an hour.</summary>
    Pausing,

    Hanging,
}
