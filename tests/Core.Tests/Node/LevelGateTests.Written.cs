using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Engine;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Forecasts;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Jobs.Losses;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Log;
using TimeMachine.Core.Node;
using TimeMachine.Core.Peers;
using TimeMachine.Core.Permits;
using TimeMachine.Core.Raft;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Tests.Node;

/// <content>The kinds and fields, with their levels.</content>
public sealed partial class LevelGateTests
{
    /// <summary>Each type with its parts. "=1" means feature level 1. Every version reads the others.
    /// A field of a command needs no level of its own if the kind of the command already has that level.</summary>
    private const string Written = """
        JobCommandKind: Create Upsert Cancel RunNow Redrive Claim Outcome Expire RouteGone Refile
          AdvanceDueFloor AdvanceFinishedFloor FenceRoute Move Restore PutSchedule=1 DeleteSchedule=1 PauseSchedule=1
          ResumeSchedule=1 RunSchedule=1 BackfillSchedule=1 RestoreSchedule=1 AdvanceSchedule=1
          BuildIndex=1 PutOperation=1 AdvanceOperation=1 BackfillRun=2 Restart=3 ExtendClaim=3 SettleLease=3
          Replay=3 Edit=3 ExtendNotedClaim=4 AdvanceLane=4 GiveUp=4 Debounce=4 FixLane=5 RewindLanes=5 RunIdleSchedule=5
          RewindWaits=5 FillLoss=6 ForgetLeftovers=6
        JobCommand: Time RequestId Terms HasDelay=5
        KeyedCommand: Key
        ClientCommand: IfMatch
        VersionCommand: Version
        WriteJob: Salt TriggerTime Content RouteRevision Fingerprint
        RescheduleJob: Salt TriggerTime RouteRevision
        ClaimJob: Attempt Route RouteRevision RouteCreated Mode TimeoutMs AttemptsMax RetryForMs Due SendBy Supersedes
          OnDead=1 LeaseMs=3 AwaitsReceipt=4
        ExtendClaim: Claim LeaseMs Note=4
        WorkNote: Worker Progress Sequence Process=6
        AttemptDetails: Worker ErrorType ErrorStack
        SettleLease: Route Salt
        OnDeadTerms: Route VNodeCount
        RecordOutcome: Claim Outcome At HttpStatus Error DurationMs Due WroteNothing KeepsDelivered=3 Message=3
          TraceId=3 Details=4 Progress=4 OpenedAt=4 ClosedMs=4
        RefileJob: ToBacklog
        EndJobWithoutRoute: RouteCreated=6
        AdvanceLane: Step Found End
        FixLane: Limits IfUnset
        RewindLanes: Lanes Ends
        RewindWaits: Schedules Jobs Ends
        ChangeLane: Terms=5 IsRestore
        LanePosition: TriggerTime Version Job
        LaneTerms: Concurrency GapMs
        DebounceJob: WaitMaxMs
        ListLanes: Database Limit
        LaneView: Key Terms ParkedCount HolderCount Blocker BlockerState BlockerAttempts BlockerDue FirstWait IsFixed
        AdvanceDueFloor: Floor AsOf
        AdvanceFinishedFloor: Floor DeadFloor
        FenceRoute: Route RouteRevision IsForced RouteFloor
        RestoreJobs: Salt RouteRevision Block
        ForgetLeftovers: Operations RouteFloor
        FillLoss: Source Part Rows Limits NumbersFrom RouteRevision
        FillPart: Jobs Schedule Lane End
        FillSource: BegunAt Database
        FillVNode: Command=6
        FillCatalog: Source Route Database IsEnd
        LossState: None Earlier Filled Open
        KeyRange: From To
        RestartVNode: NumbersFrom
        RestartSystem: NumbersFrom
        ScheduleCommand: IfMatch RouteRevision Salt
        PutSchedule: Definition OnlyCreates Switch=3
        TimetableSwitch: Version Since HandledCount Dropped
        BackfillSchedule: Occurrence Range Later=2
        RestoreSchedule: Row NumbersFrom
        AdvanceSchedule: Step Occurrence Skipped Next Missed ZoneEdition IsZoneUnknown IsRouteDeleted Salt CutsDelay=3
          Closed=5 AwaitedSince
        RunSchedule: IfIdle=5
        ClosedTime: PastMs From Until
        ScheduleDefinition: Timetable Content Missed MissedWindowMs Overlap JitterMs KeepLast PausesWithRoute=3
          Alert=4 ReplacesRetries=6
        AlertTerms: Route AfterMs OnRecovery=5
        SuccessWatch: Succeeded SucceededAt NotBefore Awaited AwaitedSince OverdueSince Closed=5
        Timetable: Cron EveryMs Anchor Dates Zone Start End Count ExcludedDays Dialect=3 Calendar=3
        CronDialect: None Crontab Quartz Spring Hangfire Aws
        CalendarInterval: Count Unit Anchor
        CalendarUnit: Days Weeks Months Years
        ScheduleRow: State Version Step CreatedAt Definition RouteRevision Cursor Next WakeAt ZoneEdition IsWaiting
          Missed RestoredAt ZoneChanges CreatedCount SkippedCount Skips Open Finished Settled Watch=4
        SkipReason: Outage Paused Overlap Restored RouteDeleted Limit Duplicate Updated=3
        PutOperation: Spec Quota IsStop SeenStart=2
        AdvanceOperation: Operation Step Cursor Items Salt RouteRevision
        OperationSpec: Id Action Filter ByMs Limit Quotas ExpectedCount CreatedAt StartedBy=4
        OperationRow: Spec Start Quota Cursor StepCount ChangedCount SkippedCount MarkCount IsStopped FinishedAt
          BarrierCount HasSkippedLane ReplayTime
        BulkAction: Cancel Run Redrive Move Delete Replay=3
        JobFilter: Database Collection IdPrefix Route States Tags Due Finished IsReplayableOnly=3 Reason=4 LaneId=5
        QueryKind: Jobs Count Histogram Collections Routes Operations Reasons=4 Undecided=7
        VNodeQuery: Kind Filter After AfterName Limit StepMs
        QueryResult: Jobs Reached Counts Groups GroupsReached Operations
        JobContent: Route Mode Meta Trace=1 TraceState=3 ExpireAfterMs Nominal=1 Tags=1 OriginVNode=4 Progress=4
          Lane=4 LaneRank KeepsLaneLimits=5
        TraceContext: TraceId ParentId Flags
        DatabaseTerms: FinishedExtraMs DeadExtraMs Refusal
        KeyedCall: Key RequestId
        JobRequestKind: Create Upsert Cancel RunNow Redrive Move Replay=3 Edit=3 GiveUp=4 Debounce=4
        JobRequest: Kind TriggerTime DelayMs Content IfMatch WaitMaxMs
        RestoreJobBlock: Block ChecksLimits=2
        ChangeSchedule: Command ChecksLimits=2
        ListCall`1: Range
        ListRange: Database Collection After RowsMax ItemsMax BytesMax
        ListJobs: State Route From ToExclusive
        ListPage`1: Items Next
        ListBackupRows: KeepsWork=5
        BackupRow: Key State Due Row
        ScheduleView: Key Row
        GetSchedule: FindsSuccess=4
        ListSchedules: FindsSuccess=4 IsOverdueOnly=4
        SearchVNode: Query
        ForecastVNode: Query=4
        ForecastQuery: Database From WindowMs StepMs Routes JobsMax SchedulesMax
        VNodeForecast: Stored Coming IsExact
        DueRun: First Last Count
        ChangeOperation: Spec IsStop SeenStart=2
        LeaseCall: Lease
        LeaseId: Route Version Claim Salt
        ExtendLease: LeaseMs Note=4
        LeaseView: Status LeaseMs
        LeaseStatus: Held Cancelled TimedOut
        EndLease: Result DelayMs Message Details=4 Progress=4 TraceId=5
        WorkResult: Done Retry Dead Release Postpone=4 Decline=4
        SystemCall: Command
        JobAnswer: Code Version State IsNew Offset Cancel AttemptCount TriggerTime EarlierAttempts CreatedAt
          HasSameContent UnfinishedCount RestoredCount Body IsDeletePending HasChanged FilledCount FilledThrough
          Warning
        JobView: Key State Version TriggerTime Due CreatedAt Content AttemptCount
          Attempts LastStatus LatenessMs IsStopped EndedAt Salt Worker IsParked Blocker Successor StartedAt
        JobRow: State Version Salt TriggerTime Due CreatedAt TriedSince Content RouteRevision
          Fingerprint AttemptCount FailedCount InBacklog FinishedAt LastStatus LatenessMs LastClaim
          Attempts Requests RetentionShiftMs IsParked Debounce ArmedAt
        OpenClaim: Key Version Number Attempt Mode RouteRevision TimeoutMs AttemptsMax GiveUpAt At SendBy
          Place IsStopped Route RowState RowCopy OnDead LeaseMs AwaitsReceipt Note TimeoutAt TimeoutAtMin
        JobState: Scheduled Claimed Retrying Delivered Dead Unknown Cancelled Expired
        DeliveryMode: RouteDefault AtLeastOnce AtMostOnce
        OutcomeKind: Complete Retry Dead Unknown Release Abandon Postpone
        AttemptError: None Status Timeout Connect Broken LeaderLost RouteDeleted TargetForbidden
          ConnectRefused ConnectTimeout ConnectUnreachable CertificateExpired CertificateName
          CertificateIssuer NoTls TlsHandshake RouteCertificate NoSuchName NoNameAnswer ProxyConnect
          ProxyRefused NotHttp ConnectClosed RouteKeyMissing LeaseExpired=3 Worker=3 Postponed=4 Declined=4
          InDoubt=6
        CancelResult: None Won Stopped Erased
        SystemCommandKind: PutRoute MarkRouteDeleting FinishRouteDelete UndoRouteDelete PauseRoute ResumeRoute
          AdmitNode RetireNode GrantPermits PatchRoute PutDatabase RaiseLevel
          RestoreRoute CreateKey=1 DeleteKey=1 Restart=3 DeleteDatabase=5 ForgetNode=5 FillCatalog=6
        SystemCommand: RequestId Time
        WriteRoute: Route RoutesMax
        EditRoute: Fields IfMatch
        RestoreRoute: NumbersFrom ChecksLimits=2
        SwitchRoute: Key IfMatch
        MarkRouteDeleting: Key IfMatch IsForced
        SettleRouteDelete: Key Mark UnfinishedCount
        UndoRouteDelete: Refusal
        PutDatabase: Database IfMatch
        CreateKey: ApiKey AllowsMany=7
        DeleteKey: KeyId
        DeleteDatabase: Name IfMatch
        ForgetNode: Node
        AdmitNode: Name Node Incarnation SilentMs LevelMax
        RetireNode: Name
        RaiseLevel: Level NewestAdmission
        GrantPermits: Grant Permits
        PermitChange: Route Node Session Slots Rate
        Route: Key Revision Created WebhookUrl Mode TimeoutMs AttemptsMax RetryForMs BackoffInitialMs
          BackoffMaxMs Concurrency RatePerSecond IsPaused IsDeleting IsDeleteForced PrefersNew Method Headers
          Authorities ClientCertificate Secrets OnDead=1 LeaseMs=3 KeepsResponses=3 KeepsDelivered=3 Hours=4
          IsPausedByRestore=7
        WeeklyHours: Zone Ranges ClosedDays
        WeeklyRange: Days FromMinute ToMinute
        RouteFields: None WebhookUrl Mode TimeoutMs AttemptsMax RetryForMs BackoffInitialMs BackoffMaxMs
          Concurrency RatePerSecond IsPaused PrefersNew Method Headers Authorities ClientCertificate Secrets
          OnDead=1 All LeaseMs=3 KeepsResponses=3 KeepsDelivered=3 Keeps=3 Hours=4
        Database: Name Revision RoutesMax JobsMax JobBytesMax ClaimsMax RequestBytesMax AllowNetworks
          FinishedRetentionMs DeadRetentionMs KeepsDelivered=3
        ApiKey: Id Name Revision Sha256 Scopes CreatedAt ExpiresAt
        NodeRecord: Node Name Incarnation IsRetired AdmittedAt
        NodeMessageKind: PermitRequest PermitResponse ForwardOutcomes FenceRequest FenceResponse DatabaseUsage
          OpenAttempts=1 UsageCheck=2 PullDemand=3 PullSupply=3 Contacts=4 HashRequest=5 HashResponse=5
        NodeMessage: Kind From Group Replica Body Level
        PermitRequest: Node Incarnation Session Sequence AdoptedTerm AdoptedNumber LevelMax RouteRevision
          Demands
        PermitDemand: Route HeldSlots HeldRate WantedSlots WantedRate SendAgesMs SendCount=6
        PermitGrant: Route Slots Rate Since
        PermitResponse: Node Session Sequence Number Code Term RouteRevision Grants
        RouteFence: Route Revision IsForced UnfinishedCount VNodes Floor Code
        DatabaseUse: Jobs Bytes
        UsageCheck: Database Round IsAnswer Applied Pending
        PullDemand: Route Session Grant SlotCount SendsReceipts
        ContactList: Session TakesLeaders Heard Disks=6
        DiskWaits: LogMs DataMs IsLogStalled
        PullSupply: Route Waiting Session Grant LeftCount Handed
        PulledJob: Group Key Lease Attempt TriggerTime LeaseMs TimeoutMs Content From LapseCount
        PeerBatchHeader: From To Channel Session SentBytes SeenSession SeenBytes DueNow WallNow IsStorageFull
          Level
        PeerChannel: Control Data
        RaftMessageKind: RequestPreVote PreVoteResponse RequestVote VoteResponse AppendEntries AppendResponse
          Heartbeat HeartbeatResponse InstallSnapshot InstallSnapshotResponse TimeoutNow RowsWanted=5
        RaftMessage: Kind Group From To Term Index LogTerm Commit IsRejected HintIndex HintTerm IsForced
          ReadRound Applied EntriesFirst EntryCount EntriesBytes SnapshotId Offset IsLast ChunkBytes
          ConfigurationBytes
        EntryKind: Empty Commands Configuration
        ConfigurationChangeKind: AddLearner Promote Remove
        MemberKind: Voter Learner
        LogRecordKind: Entry HardState GroupStart GroupEnd Damaged
        """;

    private static readonly Type[] WrittenTypes =
    [
        .. typeof(JobCommand).Assembly.GetTypes().Where(static type => type.IsAssignableTo(typeof(JobCommand))),
        .. typeof(JobCommand).Assembly.GetTypes().Where(static type => type.IsAssignableTo(typeof(SystemCommand))),
        .. typeof(GroupCall).Assembly.GetTypes().Where(static type => type.IsAssignableTo(typeof(GroupCall))),
        typeof(BackupRow), typeof(ListPage<>), typeof(LanePosition), typeof(LaneTerms), typeof(LaneView),
        typeof(WeeklyHours), typeof(WeeklyRange),
        typeof(ForecastQuery), typeof(VNodeForecast), typeof(DueRun),
        typeof(JobCommandKind), typeof(JobContent), typeof(TraceContext), typeof(DatabaseTerms),
        typeof(JobRequestKind), typeof(ListRange), typeof(ScheduleView), typeof(JobAnswer), typeof(JobView),
        typeof(JobRow), typeof(OpenClaim), typeof(JobState), typeof(DeliveryMode), typeof(OutcomeKind),
        typeof(AttemptError), typeof(CancelResult), typeof(SystemCommandKind),
        typeof(PermitChange), typeof(Route), typeof(RouteFields), typeof(Database), typeof(ApiKey), typeof(NodeRecord),
        typeof(NodeMessageKind), typeof(NodeMessage), typeof(PermitRequest), typeof(PermitDemand), typeof(PermitGrant),
        typeof(PermitResponse), typeof(RouteFence), typeof(DatabaseUse), typeof(PeerBatchHeader), typeof(PeerChannel),
        typeof(RaftMessageKind), typeof(RaftMessage), typeof(EntryKind), typeof(ConfigurationChangeKind),
        typeof(MemberKind), typeof(LogRecordKind), typeof(ScheduleDefinition), typeof(Timetable), typeof(ScheduleRow),
        typeof(AlertTerms), typeof(SuccessWatch), typeof(ClosedTime),
        typeof(SkipReason), typeof(OperationSpec), typeof(OperationRow), typeof(BulkAction), typeof(JobFilter),
        typeof(QueryKind), typeof(VNodeQuery), typeof(QueryResult), typeof(OnDeadTerms), typeof(UsageCheck),
        typeof(LeaseId), typeof(LeaseView), typeof(LeaseStatus), typeof(WorkResult), typeof(PullDemand),
        typeof(PullSupply), typeof(PulledJob), typeof(TimetableSwitch), typeof(CronDialect), typeof(CalendarInterval),
        typeof(CalendarUnit), typeof(ContactList), typeof(DiskWaits), typeof(WorkNote), typeof(AttemptDetails),
        typeof(FillPart), typeof(FillSource), typeof(LossState), typeof(KeyRange),
    ];
}
