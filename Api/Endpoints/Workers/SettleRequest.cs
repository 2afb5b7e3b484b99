using System.Collections.Immutable;

namespace TimeMachine.Api.Endpoints.Workers;

/// <summary>The jobs that have ended.</summary>
[DisplayName("a settle")]
internal sealed class SettleRequest : IJsonBody<SettleRequest>
{
    /// <summary>One report for each job.</summary>
    [Required, MaxLength(Limits.LeasesMax)]
    public List<SettlementRequest?>? Jobs { get; set; }

    internal ImmutableArray<Settlement> ToSettlements() =>
        [.. (Jobs ?? []).Select(static job => (job ?? new()).ToSettlement())];
}
