namespace TimeMachine.Grains.Lifecycle;

/// <summary>Returns why a running node could not start again, without a final full stop; null if nothing is known.
/// Any thread may call it.</summary>
public delegate string? StartCheck();
