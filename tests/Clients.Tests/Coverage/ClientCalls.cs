namespace TimeMachine.Clients.Tests.Coverage;

/// <summary>The operations that the client offers: their types, and calls that use each of their parameters.</summary>
internal static class ClientCalls
{
    public static readonly Dictionary<string, (Type? Request, Type Response)> Models = new()
    {
        ["createJob"] = (typeof(JobSpec), typeof(JobChange)),
        ["listJobs"] = (null, typeof(JobPage)),
        ["createJobs"] = (typeof(JobSpec), typeof(BatchResponse)),
        ["getJob"] = (null, typeof(Job)),
        ["putJob"] = (typeof(JobSpec), typeof(JobChange)),
        ["deleteJob"] = (null, typeof(CancelResponse)),
        ["moveJob"] = (typeof(JobMove), typeof(JobChange)),
        ["runJob"] = (null, typeof(JobChange)),
        ["redriveJob"] = (null, typeof(JobChange)),
        ["replayJob"] = (null, typeof(JobChange)),
        ["giveUpJob"] = (null, typeof(JobChange)),
        ["listLanes"] = (null, typeof(WaitingLaneList)),
        ["getLane"] = (null, typeof(WaitingLane)),
        ["putLane"] = (typeof(LaneLimits), typeof(WaitingLane)),
        ["deleteLane"] = (null, typeof(WaitingLane)),
        ["getForecast"] = (null, typeof(JobForecast)),
        ["searchJobs"] = (null, typeof(JobPage)),
        ["countJobs"] = (null, typeof(JobCount)),
        ["countDueJobs"] = (null, typeof(DueCounts)),
        ["countByReason"] = (null, typeof(ReasonCounts)),
        ["listCollections"] = (null, typeof(GroupCountPage)),
        ["countByRoute"] = (null, typeof(GroupCountPage)),
        ["startOperation"] = (typeof(BulkChange), typeof(BulkProgress)),
        ["listOperations"] = (null, typeof(BulkProgressList)),
        ["getOperation"] = (null, typeof(BulkProgress)),
        ["stopOperation"] = (null, typeof(BulkProgress)),
        ["previewSchedule"] = (typeof(PreviewSpec), typeof(ScheduleTimes)),
        ["listSchedules"] = (null, typeof(SchedulePage)),
        ["listAllSchedules"] = (null, typeof(SchedulePage)),
        ["putSchedule"] = (typeof(ScheduleSpec), typeof(Schedule)),
        ["patchSchedule"] = (typeof(SchedulePatch), typeof(Schedule)),
        ["getSchedule"] = (null, typeof(Schedule)),
        ["deleteSchedule"] = (null, typeof(ScheduleDeletion)),
        ["pauseSchedule"] = (null, typeof(Schedule)),
        ["resumeSchedule"] = (null, typeof(Schedule)),
        ["runSchedule"] = (null, typeof(JobChange)),
        ["backfillSchedule"] = (typeof(BackfillRange), typeof(BackfillChange)),
        ["listRoutes"] = (null, typeof(StoredRoutePage)),
        ["getRoute"] = (null, typeof(StoredRoute)),
        ["putRoute"] = (typeof(RouteSpec), typeof(RouteChange)),
        ["patchRoute"] = (typeof(RouteSpec), typeof(RouteChange)),
        ["deleteRoute"] = (null, typeof(RouteChange)),
        ["testRoute"] = (typeof(RouteTestBody), typeof(RouteTestResult)),
        ["pauseRoute"] = (null, typeof(RouteChange)),
        ["resumeRoute"] = (null, typeof(RouteChange)),
        ["pullJobs"] = (typeof(PullBody), typeof(PulledJobs)),
        ["watchRoutes"] = (typeof(WatchBody), typeof(WatchedRoutes)),
        ["extendLeases"] = (typeof(ExtendBody), typeof(LeaseResults)),
        ["settleJobs"] = (typeof(SettleBody), typeof(LeaseResults)),
        ["getActivity"] = (null, typeof(ActivitySummary)),
        ["getHistory"] = (null, typeof(AttemptHistory)),
        ["streamEvents"] = (null, typeof(ChangePage)),
        ["describeCluster"] = (null, typeof(ClusterStatus)),
    };

    private static readonly DateTimeOffset Time = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly ChangeOptions Conditions = new() { IfVersion = 1, IfAbsent = true };

    private static readonly JobSearch EventFilter = JobSearch.ByTag("a", "1") with
    {
        Collection = "c",
        Route = "r",
        States = [JobState.Dead],
        IdPrefix = "a",
    };

    private static readonly JobSearch Filter = EventFilter with
    {
        LaneId = "a",
        Reason = "timeout",
        DueFrom = Time,
        DueTo = Time,
        FinishedFrom = Time,
        FinishedTo = Time,
    };

    public static async Task SendAllAsync(TimeMachineOptions options)
    {
        using var client = new TimeMachineClient(options);
        using var connection = new RestConnection(options);
        await CallJobsAsync(client.Jobs("c"));
        await CallSchedulesAsync(client.Schedules("c"));
        await CallRoutesAsync(client.Routes());
        await CallOperationsAsync(client.Operations());

        // CancelAllAsync sends this request, but would wait until the sample is done.
        await client.SendAsync(new(HttpMethod.Post, "/operation/db", "{}") { MayBeDirect = true });
        await CallDatabaseAsync(client);
        await CallWorkersAsync(new WorkerCalls(connection, "/route/db/r", version: "1.0", connection.Nodes));
        await new WorkerCalls(connection, "/watch/db", version: "1.0", connection.Nodes)
            .SendBusyAsync(new(["r"], Hour, "w"), CancellationToken.None);
    }

    private static async Task CallJobsAsync(JobsClient jobs)
    {
        var job = new JobSpec { Id = "a", Route = "r", Meta = "1" };
        await jobs.CreateAsync(job);
        await jobs.CreateManyAsync([job]);
        await jobs.ListAsync(new() { State = JobState.Dead, Route = "r", From = Time, To = Time }).ToListAsync();
        await jobs.GetAsync("a");
        await jobs.PutAsync(job, Conditions);
        await jobs.PutIfWaitingAsync(job);
        await jobs.EnqueueIfSchedulesIdleAsync(job, CancellationToken.None);
        await jobs.DebounceAsync(job, waitMax: Hour);
        await jobs.GiveUpAsync("a", Conditions);
        await jobs.CancelAsync("a", Conditions);
        await jobs.MoveAsync("a", Hour, Conditions);
        await jobs.RunAsync("a", Conditions);
        await jobs.RedriveAsync("a", Conditions);
        await jobs.ReplayAsync("a", Conditions);
        await jobs.GetLaneAsync("k");
        await jobs.SetLaneLimitsAsync("k");
        await jobs.RemoveLaneLimitsAsync("k");
    }

    private static async Task CallSchedulesAsync(SchedulesClient schedules)
    {
        await schedules.ExplainAsync(new() { Every = Hour });
        await schedules.ListAsync().ToListAsync();
        await schedules.PutAsync(new() { Id = "a", Route = "r", Meta = "1" }, Conditions);
        await schedules.PatchAsync("a", new(), Conditions);
        await schedules.GetAsync("a");
        await schedules.DeleteAsync("a", Conditions);
        await schedules.PauseAsync("a", Conditions);
        await schedules.ResumeAsync("a", Conditions);
        await schedules.RunAsync("a");
        await schedules.RunIfIdleAsync("a");
        await schedules.ForceRunAsync("a");
        await schedules.BackfillAsync("a", Time, Time);
    }

    private static async Task CallRoutesAsync(RoutesClient routes)
    {
        await routes.ListAsync().ToListAsync();
        await routes.GetAsync("r");
        await routes.PutAsync("r", RouteSpec.ForWorkers, Conditions);
        await routes.PatchAsync("r", RouteSpec.Unchanged, options: Conditions);
        await routes.DeleteAsync("r", force: true, Conditions);
        await routes.TestAsync("r");
        await routes.PauseAsync("r");
        await routes.ResumeAsync("r");

        // Older programs may have these calls, which the overloads with conditions must not make ambiguous.
        await routes.PutAsync("r", RouteSpec.ForWorkers, default);
        await routes.DeleteAsync("r", force: true, default);
    }

    private static async Task CallOperationsAsync(BulkClient operations)
    {
        await operations.StartAsync(new(BulkAction.Cancel, Filter));
        await operations.ListAsync();
        await operations.GetAsync("a");
        await operations.StopAsync("a");
    }

    private static async Task CallDatabaseAsync(TimeMachineClient client)
    {
        await client.SearchAsync(Filter).ToListAsync();
        await client.CountAsync(Filter);
        await client.CountDueAsync(Filter, Hour);
        await client.CountByReasonAsync(Filter);
        await client.CountByCollectionAsync().ToListAsync();
        await client.CountByRouteAsync().ToListAsync();
        await client.ListSchedulesAsync().ToListAsync();
        await client.ListOverdueSchedulesAsync().ToListAsync();
        await client.ListLanesAsync();
        await client.GetForecastAsync(new() { Window = Hour, Step = Hour, Route = "r" });
        await client.GetActivityAsync();
        await client.GetHistoryAsync(route: "r");
        await client.EventsAsync(EventFilter, cursor: "a").FirstAsync();
        await client.GetClusterAsync();
    }

    private static async Task CallWorkersAsync(WorkerCalls worker)
    {
        var none = CancellationToken.None;
        await worker.PullAsync(new(Max: 1, Hour, "w"), offersReceipts: true, none, none);
        await worker.SendReceiptAsync(new(["a"], Hour, "w"), tryIndex: 0, Hour, none);
        await worker.SettleAsync(new([new Settlement("a", Settlement.Done)], "w"), none);
    }
}
