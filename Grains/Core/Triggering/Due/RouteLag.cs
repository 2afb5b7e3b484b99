namespace TimeMachine.Core.Triggering.Due;

/// <summary>The due jobs of a route that no attempt has claimed yet.</summary>
/// <param name="Count">Their number.</param>
/// <param name="OldestMs">How long the oldest has been due, in ms.</param>
public readonly record struct RouteLag(long Count, long OldestMs)
{
    public RouteLag Plus(RouteLag other) => new(Count + other.Count, Math.Max(OldestMs, other.OldestMs));
}
