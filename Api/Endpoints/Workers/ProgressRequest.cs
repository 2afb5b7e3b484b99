using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Workers;

/// <summary>The progress of a running job.</summary>
[DisplayName("a progress")]
internal sealed class ProgressRequest
{
    public const string Expected = """must be a list like [{"lease":"...","sequence":1,"value":{"done":40}}]""";

    /// <summary>One of the <c>leases</c>.</summary>
    [Required]
    public string? Lease { get; set; }

    /// <summary>Numbers the values of one lease from 1. A late request with a lower number is ignored.</summary>
    [Required, Range(1, int.MaxValue)]
    public long? Sequence { get; set; }

    /// <summary>Any JSON value except null, of up to 1024 bytes. The job shows it, and its next attempt gets it.
    /// </summary>
    [Required]
    public RawJson Value { get; set; }

    internal LeaseProgress ToProgress(ReadOnlySpan<byte> body) =>
        new(Lease ?? "", (int)(Sequence ?? 0), Value.TextIn(body) ?? "null");
}
