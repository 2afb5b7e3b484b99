using TimeMachine.Api.Http;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Schedules;

/// <summary>A schedule to create. Set one of <c>cron</c>, <c>every_ms</c>, <c>interval</c> and <c>dates</c>. Unknown
/// fields are refused. The fields that only GET returns are ignored.</summary>
internal sealed record ScheduleSpecRequest : ScheduleRequest, IJsonBody<ScheduleSpecRequest>, IHasMeta
{
    /// <summary>The route that its jobs are sent to.</summary>
    /// <example>hook</example>
    [Required, Name]
    public string? Route { get; set; }

    /// <summary>The data of each job, byte for byte: any JSON value of at most 256 KiB and 64 levels. Default:
    /// <c>{}</c>.</summary>
    public RawJson Meta { get; set; }

    /// <summary>Converts the request, and returns why it is invalid, or null.</summary>
    public ErrorReply? Check(string? pathId, out ScheduleSpec schedule)
    {
        // If a client sends a response back without its meta, the default would silently replace the data.
        schedule = ToSpec(pathId, Route, Meta.Bytes.IsEmpty && State is null ? new RawJson("{}"u8.ToArray()) : Meta);
        return Refusals.CheckSameId(Id, pathId) ?? ScheduleRules.Check(schedule);
    }
}
