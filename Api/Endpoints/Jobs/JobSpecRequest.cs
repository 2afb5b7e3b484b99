using TimeMachine.Api.Endpoints.Lanes;
using TimeMachine.Api.Http;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Jobs;

/// <summary>A job to create. Set either <c>trigger_time</c> or <c>delay_ms</c>. Unknown fields are refused.</summary>
[DisplayName("a job"), AcceptsResponse(typeof(JobResponse))]
internal sealed record JobSpecRequest : IJsonBody<JobSpecRequest>, IHasMeta
{
    /// <summary>The id of the job. If it is absent, the cluster chooses one.</summary>
    /// <example>swagger-1</example>
    [Name]
    public string? Id { get; set; }

    /// <summary>When to send the job: milliseconds since 1970, or an RFC 3339 time. A job with a past time is sent
    /// immediately. At most 100 years ahead.</summary>
    /// <example>1893456000000</example>
    [JsonConverter(typeof(TimeConverter)), DataType(DataType.DateTime)]
    public long? TriggerTime { get; set; }

    /// <summary>Send the job after this number of milliseconds. At most 100 years.</summary>
    [Range(0, Limits.HorizonMs)]
    public long? DelayMs { get; set; }

    /// <summary>The route that the job is sent to. It belongs to the same database.</summary>
    /// <example>hook</example>
    [Required, Name]
    public string? Route { get; set; }

    /// <summary>The data to send, byte for byte: any JSON value of at most 256 KiB and 64 levels. Default: <c>{}</c>.
    /// </summary>
    public RawJson Meta { get; set; }

    /// <summary>How often the job may be sent. Default: the <c>mode</c> of the route.</summary>
    [Modes]
    public string? Mode { get; set; }

    /// <summary>The job expires if it is not sent within this many ms after its trigger time. Default: it never
    /// expires.</summary>
    [Range(1, Limits.HorizonMs)]
    public long? ExpireAfterMs { get; set; }

    /// <summary>Up to 8 tags by which searches and bulk operations find the job, such as <c>{"customer":"7"}</c>. A
    /// name has 1 to 64 ASCII letters, digits or <c>_ - . : /</c>. A value has 1 to 128 code points, and no comma or
    /// control character.
    /// </summary>
    [JsonConverter(typeof(TagsConverter))]
    public IReadOnlyDictionary<string, string>? Tags { get; set; }

    /// <summary>Runs the jobs with the same key one at a time, or a few at a time. Default: no lane.</summary>
    public LaneSpecRequest? Lane { get; set; }

    /// <summary>Holds the state if the client sends a GET response back as its request.</summary>
    [Browsable(false), JobStates]
    public string? State { get; set; }

    /// <summary>Whether that job was deleted during an attempt.</summary>
    [Browsable(false)]
    public bool? Stopped { get; set; }

    /// <summary>Converts the request, and returns why it is invalid, or null.</summary>
    public ErrorReply? Check(string? pathId, long nowMs, out JobSpec job)
    {
        job = new JobSpec
        {
            Id = Id ?? pathId,
            TriggerTimeMs = TriggerTime,
            DelayMs = DelayMs,
            Route = Route!,

            // A response without a meta has lost it. If it is sent back, the default would hide that.
            Meta = Meta.Bytes.IsEmpty && State is null ? "{}"u8.ToArray() : Meta.Bytes,
            Mode = ModesAttribute.Parse(Mode) ?? Delivery.RouteDefault,
            ExpireAfterMs = ExpireAfterMs,
            Tags = Tags,
            Lane = Lane?.ToSpec(),
        };

        // A list that is sent back must not deliver its finished jobs again. A PUT names one job on purpose.
        return pathId is null && State is not (null or "scheduled" or "claimed" or "retrying")
            ? InvalidField.Because("state", $"is {State}, so the job is finished. To send it again, remove this field")
            : pathId is null && Stopped == true
            ? InvalidField.Because("stopped", "is true, so the job was deleted. To send it again, remove this field")
            : Refusals.CheckSameId(Id, pathId) ?? JobRules.CheckFields(job, nowMs);
    }
}
