namespace TimeMachine.Client;

/// <summary>The JSON of the REST interface. Unknown fields are ignored, so newer nodes can add some.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectRequiredConstructorParameters = true,
    RespectNullableAnnotations = true,
    MaxDepth = ConnectionJson.DepthMax,
    Converters =
    [
        typeof(TimeConverter), typeof(DurationConverter), typeof(TagsConverter), typeof(StoredRouteConverter),
        typeof(JobStateConverter), typeof(DayConverter),
    ])]
[JsonSerializable(typeof(ActivitySummary))]
[JsonSerializable(typeof(AttemptHistory))]
[JsonSerializable(typeof(BackfillChange))]
[JsonSerializable(typeof(BackfillRange))]
[JsonSerializable(typeof(BatchResponse))]
[JsonSerializable(typeof(BulkChange))]
[JsonSerializable(typeof(BulkProgressList))]
[JsonSerializable(typeof(CancelResponse))]
[JsonSerializable(typeof(ChangePage))]
[JsonSerializable(typeof(ClusterStatus))]
[JsonSerializable(typeof(Dictionary<string, string>))]
[JsonSerializable(typeof(DueCounts))]
[JsonSerializable(typeof(GroupCountPage))]
[JsonSerializable(typeof(JobChange))]
[JsonSerializable(typeof(JobCount))]
[JsonSerializable(typeof(JobForecast))]
[JsonSerializable(typeof(JobMove))]
[JsonSerializable(typeof(JobNotification))]
[JsonSerializable(typeof(JobPage))]
[JsonSerializable(typeof(JobSpec))]
[JsonSerializable(typeof(LaneChange))]
[JsonSerializable(typeof(LaneLimits))]
[JsonSerializable(typeof(PreviewSpec))]
[JsonSerializable(typeof(ReasonCounts))]
[JsonSerializable(typeof(RouteChange))]
[JsonSerializable(typeof(RouteHead))]
[JsonSerializable(typeof(RouteSpec))]
[JsonSerializable(typeof(RouteTestBody))]
[JsonSerializable(typeof(RouteTestResult))]
[JsonSerializable(typeof(ScheduleChange))]
[JsonSerializable(typeof(ScheduleDeletion))]
[JsonSerializable(typeof(SchedulePage))]
[JsonSerializable(typeof(SchedulePatch))]
[JsonSerializable(typeof(ScheduleSpec))]
[JsonSerializable(typeof(ScheduleTimes))]
[JsonSerializable(typeof(StoredRoutePage))]
[JsonSerializable(typeof(WaitingLaneList))]
[JsonSerializable(typeof(WarnedResponse))]
internal sealed partial class ClientJson : JsonSerializerContext;
