using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Workers;

/// <summary>The leases to extend.</summary>
[DisplayName("an extend")]
internal sealed class ExtendRequest : IJsonBody<ExtendRequest>, IHasRawValues
{
    private readonly List<LeaseProgress> _progress = [];

    /// <summary>The values of <c>lease</c> that a pull has returned.</summary>
    [Required, MaxLength(Limits.LeasesMax)]
    public List<string?>? Leases { get; set; }

    /// <summary>The new length, in milliseconds. A lease never becomes shorter. Default: its current length.</summary>
    [Range(Limits.LeaseMsMin, Limits.LeaseMsMax)]
    public long? LeaseMs { get; set; }

    /// <summary>The name under which operators see the worker.</summary>
    [Name]
    public string? Worker { get; set; }

    /// <summary>New progress of some of the jobs. Needs protocol 2.</summary>
    [MaxLength(Limits.LeasesMax)]
    public List<ProgressRequest?>? Progress { get; set; }

    internal ExtendSpec Spec => new()
    {
        Leases = [.. (Leases ?? []).Select(static lease => lease ?? "")],
        LeaseMs = (int?)LeaseMs,
        Worker = Worker,
        Progress = [.. _progress],
    };

    public void CopyRawValues(ReadOnlySpan<byte> body)
    {
        foreach (var progress in Progress ?? [])
        {
            _progress.Add((progress ?? new()).ToProgress(body));
        }
    }
}
