using TimeMachine.Api.Http;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Schedules;

/// <summary>A schedule to create. Set one of <c>cron</c>, <c>every_ms</c> and <c>dates</c>. Unknown fields are
/// refused.</summary>
[DisplayName("a schedule")]
internal sealed record ScheduleSpecRequest : TimingRequest, IJsonBody<ScheduleSpecRequest>, IHasMeta
{
    /// <summary>The id of the schedule: 1 to 200 code points, without braces. Required unless the path has
    /// it.</summary>
    /// <example>swagger-1</example>
    public string? Id { get; set; }

    /// <summary>The route that its jobs are sent to.</summary>
    /// <example>hook</example>
    [Required, Name]
    public string? Route { get; set; }

    /// <summary>The data of each job, byte for byte: any JSON value of at most 256 KiB and 64 levels.</summary>
    [Required]
    public RawJson Meta { get; set; }

    /// <summary>How often each job may be sent. Default: the <c>mode</c> of the route.</summary>
    [Modes]
    public string? Mode { get; set; }

    /// <summary>A job that is later than this is not sent, but <c>expired</c>. Milliseconds. Default: jobs never
    /// expire.</summary>
    [Range(1, Limits.HorizonMs)]
    public long? ExpireAfterMs { get; set; }

    /// <summary>Which of the times that passed during a pause, or an outage of more than a minute, get a job. Default:
    /// <c>latest</c>.</summary>
    [AllowedValues("latest", "all", "none")]
    public string? Missed { get; set; }

    /// <summary>How far <c>missed: all</c> reaches back, in milliseconds. Default: a day.</summary>
    [Range(Limits.EveryMsMin, Limits.HorizonMs)]
    public long? MissedWindowMs { get; set; }

    /// <summary>What happens to a time while an earlier job is unfinished. Default: <c>allow</c>.</summary>
    [AllowedValues("allow", "skip", "wait")]
    public string? Overlap { get; set; }

    /// <summary>Delays all jobs by one fixed amount of up to this many milliseconds. The amount differs between
    /// schedules, so that their jobs do not arrive together. Default: 0.</summary>
    [Range(0, Limits.JitterMsMax)]
    public long? JitterMs { get; set; }

    /// <summary>How many finished jobs are kept. Dead and unknown jobs stay for their usual retention. Default:
    /// 10.</summary>
    [Range(1, Limits.KeepLastMax)]
    public long? KeepLast { get; set; }

    /// <summary>Converts the request, and returns why it is invalid, or null.</summary>
    public ErrorReply? Check(string? pathId, out ScheduleSpec schedule)
    {
        schedule = new ScheduleSpec
        {
            Id = (Id ?? pathId)!,
            Timing = ToTiming(),
            Route = Route!,
            Meta = Meta.Bytes,
            Mode = ModesAttribute.Parse(Mode) ?? Delivery.RouteDefault,
            ExpireAfterMs = ExpireAfterMs,
            Missed = Missed is null ? default : Enum.Parse<ScheduleMissed>(Missed, ignoreCase: true),
            MissedWindowMs = MissedWindowMs ?? Limits.MissedWindowMsDefault,
            Overlap = Overlap is null ? default : Enum.Parse<ScheduleOverlap>(Overlap, ignoreCase: true),
            JitterMs = JitterMs ?? 0,
            KeepLast = (int)(KeepLast ?? Limits.KeepLastDefault),
        };
        return Refusals.CheckSameId(Id, pathId) ?? ScheduleRules.Check(schedule);
    }
}
