namespace TimeMachine.Core.Primitives;

/// <summary>An invariant of the code does not hold: the replica stops and recovers from its log.</summary>
public sealed class InvariantViolationException(string message) : Exception(message);
