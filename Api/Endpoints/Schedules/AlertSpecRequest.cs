using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Schedules;

/// <summary>Reports that a schedule has not succeeded in time, whatever the cause. A run of failures has one alert.
/// </summary>
[DisplayName("an alert")]
internal sealed record AlertSpecRequest
{
    /// <summary>The alert is sent if neither a time's job nor a later one is delivered within this many milliseconds
    /// after the job was due. Time outside the <c>hours</c> of the schedule's route does not count.</summary>
    /// <example>1800000</example>
    [Required, Range(Limits.AlertAfterMsMin, Limits.HorizonMs)]
    public long? AfterMs { get; set; }

    /// <summary>The route that gets the alert. It must exist, and should not be the schedule's own.</summary>
    /// <example>hook</example>
    [Required, Name]
    public string? Route { get; set; }

    /// <summary>True to send the route a second job, with the state <c>recovered</c>, when the schedule is no longer
    /// overdue. Default: false.</summary>
    public bool? OnRecovery { get; set; }

    /// <summary>Missing fields get values that <see cref="ScheduleRules"/> refuses.</summary>
    public ScheduleAlert ToAlert() => new() { AfterMs = AfterMs ?? 0, Route = Route!, OnRecovery = OnRecovery == true };
}
