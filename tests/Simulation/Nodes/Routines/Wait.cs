namespace TimeMachine.Simulation.Nodes;

/// <summary>A condition that an operator waits for, and its name in the trace.</summary>
internal sealed record Wait(string Name, Func<bool> IsOver);
