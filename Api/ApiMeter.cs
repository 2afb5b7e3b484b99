using System.Diagnostics;
using System.Diagnostics.Metrics;
using TimeMachine.Api.Access;
using TimeMachine.Api.Metrics;

namespace TimeMachine.Api;

/// <summary>Measures requests by operation and status, and counts refused keys.</summary>
internal sealed class ApiMeter
{
    public const string Name = "TimeMachine";

    private readonly Histogram<double> _requests;
    private readonly Counter<long> _refusals;
    private readonly Counter<long> _gatheredCalls;

    public ApiMeter(IMeterFactory meters)
    {
        var meter = meters.Create(Name);
        _requests = meter.CreateHistogram(
            "request_seconds",
            "s",
            "The time from the head of a request to the response, by operation and status.",
            advice: HistogramBounds.Seconds);
        _refusals = meter.CreateCounter<long>(
            "access_refused_total", description: "Requests refused because of their key, by reason.");
        _gatheredCalls = meter.CreateCounter<long>(
            "gathered_calls_total", description: "Calls that have shared a request with others.");

        // Alerts need an initial value.
        _gatheredCalls.Add(0);
        foreach (var reason in Enum.GetValues<AccessOutcome>().Where(reason => reason != AccessOutcome.Granted))
        {
            _refusals.Add(0, LabelOf(reason));
        }
    }

    /// <summary>Records a request. The operation is null if none matches its path and method.</summary>
    public void Record(string? operation, int status, TimeSpan duration) => _requests.Record(
        duration.TotalSeconds, new TagList { { "operation", operation ?? "none" }, { "status", status } });

    /// <summary>Records one call of a gathering. The enclosing request is recorded separately.</summary>
    public void RecordGathered(string? operation, int status, TimeSpan duration)
    {
        Record(operation, status, duration);
        _gatheredCalls.Add(1);
    }

    public void RecordRefusal(AccessOutcome reason) => _refusals.Add(1, LabelOf(reason));

    private static KeyValuePair<string, object?> LabelOf(AccessOutcome reason) => new("reason", reason switch
    {
        AccessOutcome.NoKey => "no_key",
        AccessOutcome.UnknownKey => "unknown_key",
        AccessOutcome.ExpiredKey => "expired_key",
        AccessOutcome.Forbidden => "forbidden",
        AccessOutcome.Unsure => "unsure",
        AccessOutcome.Slowed => "slowed",
        AccessOutcome.BadToken => "bad_token",
        AccessOutcome.IssuerDown => "issuer_down",
        _ => throw new ArgumentOutOfRangeException(nameof(reason), reason, "This is no refusal."),
    });
}
