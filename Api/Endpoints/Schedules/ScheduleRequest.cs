using TimeMachine.Api.Endpoints.Lanes;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Schedules;

/// <summary>The fields that POST, PUT and PATCH of a schedule have in common.</summary>
[DisplayName("a schedule")]
[AcceptsResponse(typeof(ScheduleResponse))]
internal abstract record ScheduleRequest : TimingRequest
{
    /// <summary>The id of the schedule: 1 to 200 code points, without braces. Required unless the path has
    /// it.</summary>
    /// <example>swagger-1</example>
    public string? Id { get; set; }

    /// <summary>Up to 8 tags that each job gets, such as <c>{"customer":"7"}</c>.</summary>
    [JsonConverter(typeof(TagsConverter))]
    public IReadOnlyDictionary<string, string>? Tags { get; set => field = Note(value, ScheduleFields.Tags); }

    /// <summary>Puts its jobs into the lane whose key is the schedule's id. Each job sets both limits of that lane,
    /// unless they are fixed. So it must name each limit that the lane has from other jobs. Default: no lane.</summary>
    public LaneSpecRequest? Lane { get; set => field = Note(value, ScheduleFields.Lane); }

    /// <summary>How often each job may be sent. Default: the <c>mode</c> of the route.</summary>
    [Modes]
    public string? Mode { get; set => field = Note(value, ScheduleFields.Mode); }

    /// <summary>A job that is later than this is not sent, but <c>expired</c>. Milliseconds. Default: jobs never
    /// expire.</summary>
    [Range(1, Limits.HorizonMs)]
    public long? ExpireAfterMs { get; set => field = Note(value, ScheduleFields.ExpireAfterMs); }

    /// <summary>Which of the times that passed during a pause, or an outage of more than a minute, get a job. Default:
    /// <c>latest</c>.</summary>
    [AllowedValues("latest", "all", "none")]
    public string? Missed { get; set => field = Note(value, ScheduleFields.Missed); }

    /// <summary>How far <c>missed: all</c> reaches back, in milliseconds. Default: a day.</summary>
    [Range(Limits.EveryMsMin, Limits.HorizonMs)]
    public long? MissedWindowMs { get; set => field = Note(value, ScheduleFields.MissedWindowMs); }

    /// <summary>True to create no jobs while the route is paused, as after a restore. <c>missed</c> then decides about
    /// those times. Default: false.</summary>
    public bool? PauseWithRoute { get; set => field = Note(value, ScheduleFields.PausesWithRoute); }

    /// <summary>What happens to a time while an earlier job is unfinished. Default: <c>allow</c>.</summary>
    [AllowedValues("allow", "skip", "wait")]
    public string? Overlap { get; set => field = Note(value, ScheduleFields.Overlap); }

    /// <summary>True if the job of a new time cancels the earlier jobs that wait for a retry. They then do not count
    /// for <c>overlap</c>. Default: false.</summary>
    public bool? ReplaceRetries { get; set => field = Note(value, ScheduleFields.ReplacesRetries); }

    /// <summary>Delays all jobs by one fixed amount of up to this many milliseconds. The amount differs between
    /// schedules, so that their jobs do not arrive together. Default: 0.</summary>
    [Range(0, Limits.JitterMsMax)]
    public long? JitterMs { get; set => field = Note(value, ScheduleFields.JitterMs); }

    /// <summary>How many finished jobs are kept. It removes no dead or unknown job. Default: 10.</summary>
    [Range(1, Limits.KeepLastMax)]
    public long? KeepLast { get; set => field = Note(value, ScheduleFields.KeepLast); }

    /// <summary>Sends a job to a route if the schedule has not succeeded in time. Default: no alerts.</summary>
    public AlertSpecRequest? Alert { get; set => field = Note(value, ScheduleFields.Alert); }

    /// <summary>Holds the state if the client sends a GET response back as its request.</summary>
    [Browsable(false)]
    public string? State { get; set; }

    /// <summary>Adds a warning if the request seems to be meant to pause or resume.</summary>
    public ScheduleReply WarnOfState(ScheduleReply reply)
    {
        const string Warning = "state is ignored. To change it, POST to the schedule's /pause or /resume.";
        return reply.Schedule is { } stored && State is { } state
            && !state.Equals($"{stored.State}", StringComparison.OrdinalIgnoreCase)
            ? reply with { Schedule = stored with { Warning = $"{Warning} {stored.Warning}".TrimEnd() } }
            : reply;
    }

    protected ScheduleSpec ToSpec(string? pathId, string? route, RawJson meta) => new()
    {
        Id = (Id ?? pathId)!,
        Timing = ToTiming(),
        Route = route!,
        Meta = meta.Bytes,
        Tags = Tags,
        Lane = Lane?.ToSpec(),
        Mode = ModesAttribute.Parse(Mode) ?? Delivery.RouteDefault,
        ExpireAfterMs = ExpireAfterMs,
        Missed = Missed is null ? default : Enum.Parse<ScheduleMissed>(Missed, ignoreCase: true),
        MissedWindowMs = MissedWindowMs ?? Limits.MissedWindowMsDefault,
        PausesWithRoute = PauseWithRoute ?? false,
        Overlap = Overlap is null ? default : Enum.Parse<ScheduleOverlap>(Overlap, ignoreCase: true),
        ReplacesRetries = ReplaceRetries ?? false,
        JitterMs = JitterMs ?? 0,
        KeepLast = (int)(KeepLast ?? Limits.KeepLastDefault),
        Alert = Alert?.ToAlert(),
    };
}
