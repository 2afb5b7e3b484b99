namespace TimeMachine.Core.Loop;

/// <summary>How long the parts of one <see cref="NodeLoop.Turn"/> took.</summary>
public readonly record struct TurnTimes(long PlanningMs, long ApplyMs, long StorageMs, long SendsMs);
