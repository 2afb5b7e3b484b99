namespace TimeMachine.Client;

/// <summary>The JSON of the REST interface. Unknown fields are ignored, so newer nodes can add some.</summary>
/// <remarks>The depth is that of a job's meta, 64 levels, plus the levels of a page around it.</remarks>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectRequiredConstructorParameters = true,
    RespectNullableAnnotations = true,
    MaxDepth = 72,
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
[JsonSerializable(typeof(ExtendBody))]
[JsonSerializable(typeof(GatheredResult))]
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
[JsonSerializable(typeof(LeaseResults))]
[JsonSerializable(typeof(PreviewSpec))]
[JsonSerializable(typeof(Problem))]
[JsonSerializable(typeof(PullBody))]
[JsonSerializable(typeof(PulledJobs))]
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
[JsonSerializable(typeof(SettleBody))]
[JsonSerializable(typeof(StoredRoutePage))]
[JsonSerializable(typeof(WaitingLaneList))]
[JsonSerializable(typeof(WarnedResponse))]
[JsonSerializable(typeof(WatchBody))]
[JsonSerializable(typeof(WatchedRoutes))]
internal sealed partial class ClientJson : JsonSerializerContext;
