using TimeMachine.Api.Endpoints.Activities;
using TimeMachine.Api.Endpoints.Applications;
using TimeMachine.Api.Endpoints.Backups;
using TimeMachine.Api.Endpoints.Bulk;
using TimeMachine.Api.Endpoints.Cluster;
using TimeMachine.Api.Endpoints.Databases;
using TimeMachine.Api.Endpoints.Health;
using TimeMachine.Api.Endpoints.Jobs;
using TimeMachine.Api.Endpoints.Keys;
using TimeMachine.Api.Endpoints.Lanes;
using TimeMachine.Api.Endpoints.Links;
using TimeMachine.Api.Endpoints.Recovery;
using TimeMachine.Api.Endpoints.Routes;
using TimeMachine.Api.Endpoints.Schedules;
using TimeMachine.Api.Endpoints.Search;
using TimeMachine.Api.Endpoints.Workers;
using TimeMachine.Api.Http;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints;

/// <summary>The JSON contract. List the request and response types of each handler here.</summary>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(ActivityResponse))]
[JsonSerializable(typeof(ApplicationPageResponse))]
[JsonSerializable(typeof(ApplicationRequest))]
[JsonSerializable(typeof(DeclarationResultResponse))]
[JsonSerializable(typeof(HistoryResponse))]
[JsonSerializable(typeof(BackfillRequest))]
[JsonSerializable(typeof(BackfillResultResponse))]
[JsonSerializable(typeof(BackupPageResponse))]
[JsonSerializable(typeof(BatchResultsResponse))]
[JsonSerializable(typeof(ClusterConfigurationRequest))]
[JsonSerializable(typeof(ClusterHealthResponse))]
[JsonSerializable(typeof(ClusterResponse))]
[JsonSerializable(typeof(CallerResponse))]
[JsonSerializable(typeof(SignInResponse))]
[JsonSerializable(typeof(CountResponse))]
[JsonSerializable(typeof(CreatedKeyResponse))]
[JsonSerializable(typeof(DatabaseChangeResponse))]
[JsonSerializable(typeof(DatabaseDeletionResponse))]
[JsonSerializable(typeof(DatabasePageResponse))]
[JsonSerializable(typeof(DatabaseResponse))]
[JsonSerializable(typeof(DatabaseSpecRequest))]
[JsonSerializable(typeof(DoneResponse))]
[JsonSerializable(typeof(DrainRequest))]
[JsonSerializable(typeof(GatheredCallRequest))]
[JsonSerializable(typeof(GatheredResultsResponse))]
[JsonSerializable(typeof(GatheredScheduleCallRequest))]
[JsonSerializable(typeof(GroupPageResponse))]
[JsonSerializable(typeof(EventPageResponse))]
[JsonSerializable(typeof(ExtendRequest))]
[JsonSerializable(typeof(ForecastResponse))]
[JsonSerializable(typeof(HealthResponse))]
[JsonSerializable(typeof(HistogramResponse))]
[JsonSerializable(typeof(JobChangeResponse))]
[JsonSerializable(typeof(JobDeletionResponse))]
[JsonSerializable(typeof(JobMoveRequest))]
[JsonSerializable(typeof(JobPageResponse))]
[JsonSerializable(typeof(JobResponse))]
[JsonSerializable(typeof(JobSpecRequest))]
[JsonSerializable(typeof(JoiningNodeRequest))]
[JsonSerializable(typeof(KeyDeletionResponse))]
[JsonSerializable(typeof(KeyResponse))]
[JsonSerializable(typeof(KeySpecRequest))]
[JsonSerializable(typeof(KeysResponse))]
[JsonSerializable(typeof(LaneLimitsRequest))]
[JsonSerializable(typeof(LanePageResponse))]
[JsonSerializable(typeof(LanesResponse))]
[JsonSerializable(typeof(LaneSummaryResponse))]
[JsonSerializable(typeof(LeaseResultsResponse))]
[JsonSerializable(typeof(LinksResponse))]
[JsonSerializable(typeof(NodesResponse))]
[JsonSerializable(typeof(OperationResponse))]
[JsonSerializable(typeof(OperationSpecRequest))]
[JsonSerializable(typeof(OperationsResponse))]
[JsonSerializable(typeof(ProblemResponse))]
[JsonSerializable(typeof(PulledJobsResponse))]
[JsonSerializable(typeof(PullRequest))]
[JsonSerializable(typeof(ReasonCountsResponse))]
[JsonSerializable(typeof(RecoveryRequest))]
[JsonSerializable(typeof(RecoveryReportResponse))]
[JsonSerializable(typeof(RemovedNodeRequest))]
[JsonSerializable(typeof(RestorePageRequest))]
[JsonSerializable(typeof(RestoreResultResponse))]
[JsonSerializable(typeof(FillPageRequest))]
[JsonSerializable(typeof(FillResultResponse))]
[JsonSerializable(typeof(RouteChangeResponse))]
[JsonSerializable(typeof(RoutePageResponse))]
[JsonSerializable(typeof(RoutePatchRequest))]
[JsonSerializable(typeof(RouteResponse))]
[JsonSerializable(typeof(RouteSpecRequest))]
[JsonSerializable(typeof(RouteTestRequest))]
[JsonSerializable(typeof(RouteTestResultResponse))]
[JsonSerializable(typeof(ScheduleDeletionResponse))]
[JsonSerializable(typeof(SchedulePageResponse))]
[JsonSerializable(typeof(SchedulePatchRequest))]
[JsonSerializable(typeof(SchedulePreviewRequest))]
[JsonSerializable(typeof(ScheduleResponse))]
[JsonSerializable(typeof(ScheduleSpecRequest))]
[JsonSerializable(typeof(SettleRequest))]
[JsonSerializable(typeof(StopCheckResponse))]
[JsonSerializable(typeof(ScheduleTimesResponse))]
[JsonSerializable(typeof(WatchedRoutesResponse))]
[JsonSerializable(typeof(WatchRequest))]
[JsonSerializable(typeof(WorkerListResponse))]
internal sealed partial class ApiJson : JsonSerializerContext
{
    public static JsonSerializerOptions Strict => field ??= StrictOptions.For(Default);
}
