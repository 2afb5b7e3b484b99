namespace TimeMachine.Grains.Interfaces;

/// <summary>The progress of a running job.</summary>
/// <param name="Lease">One of <see cref="ExtendSpec.Leases"/>.</param>
/// <param name="Sequence">Numbers the values of one lease from 1. A value is ignored unless its number is higher than
/// that of the stored one.</param>
/// <param name="Value">A JSON value other than null, of up to 1,024 bytes.</param>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.lease-progress")]
public sealed record LeaseProgress(
    [property: Id(0)] string Lease, [property: Id(1)] int Sequence, [property: Id(2)] string Value);
