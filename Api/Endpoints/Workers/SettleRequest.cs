using System.Collections.Immutable;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Workers;

/// <summary>The jobs that have ended.</summary>
[DisplayName("a settle")]
internal sealed class SettleRequest : IJsonBody<SettleRequest>, IHasRawValues
{
    /// <summary>One report for each job.</summary>
    [Required, MaxLength(Limits.LeasesMax)]
    public List<SettlementRequest?>? Jobs { get; set; }

    /// <summary>The name of the worker, for the attempts. Needs protocol 2.</summary>
    [Name]
    public string? Worker { get; set; }

    public void CopyRawValues(ReadOnlySpan<byte> body)
    {
        foreach (var job in Jobs ?? [])
        {
            job?.CopyProgress(body);
        }
    }

    internal ImmutableArray<Settlement> ToSettlements() =>
        [.. (Jobs ?? []).Select(job => (job ?? new()).ToSettlement(Worker))];
}
