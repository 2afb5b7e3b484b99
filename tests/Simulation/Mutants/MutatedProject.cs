namespace TimeMachine.Simulation.Mutants;

/// <summary>The projects that a deliberate bug can patch.</summary>
public enum MutatedProject
{
    Core,
    Grains,
}
