namespace TimeMachine.Core.SystemGroup;

/// <summary>A part of a route's two limits: concurrent sends (slots) and sends per second (rate).</summary>
internal readonly record struct LeaseAmount(int Slots, int Rate)
{
    public bool IsNone => Slots == 0 && Rate == 0;

    public LeaseAmount AtMost(LeaseAmount other) => new(Math.Min(Slots, other.Slots), Math.Min(Rate, other.Rate));

    public LeaseAmount AtLeast(LeaseAmount other) => new(Math.Max(Slots, other.Slots), Math.Max(Rate, other.Rate));

    public static LeaseAmount operator +(LeaseAmount left, LeaseAmount right) =>
        new(left.Slots + right.Slots, left.Rate + right.Rate);

    public static LeaseAmount operator -(LeaseAmount left, LeaseAmount right) =>
        new(left.Slots - right.Slots, left.Rate - right.Rate);
}
