using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Schedules;

/// <summary>Reports that a schedule has not succeeded in time, whatever the cause. A run of failures has one alert.
/// </summary>
[DisplayName("an alert")]
internal sealed record AlertSpecRequest
{
    /// <summary>The alert is sent if neither a time's job nor a later one is delivered within this many milliseconds
    /// after the job was due.</summary>
    /// <example>1800000</example>
    [Required, Range(Limits.AlertAfterMsMin, Limits.HorizonMs)]
    public long? AfterMs { get; set; }

    /// <summary>The route that gets the alert. It must exist.</summary>
    /// <example>hook</example>
    [Required, Name]
    public string? Route { get; set; }

    /// <summary>Missing fields get values that <see cref="ScheduleRules"/> refuses.</summary>
    public ScheduleAlert ToAlert() => new() { AfterMs = AfterMs ?? 0, Route = Route! };
}
