namespace TimeMachine.Sample;

/// <summary>A job that sends the receipt for a payment.</summary>
/// <param name="Order">The number of the order.</param>
public sealed record Receipt(int Order);
