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
    /// <summary>Each type with its parts. "=7" means feature level 7. The others are within the floor.
    /// A field of a command needs no level of its own if the kind of the command already has that level.</summary>
    private const string Written = """
        JobCommandKind: Create Upsert Cancel RunNow Redrive Claim Outcome Expire RouteGone Refile
          AdvanceDueFloor AdvanceFinishedFloor FenceRoute Move Restore PutSchedule DeleteSchedule PauseSchedule
          ResumeSchedule RunSchedule BackfillSchedule RestoreSchedule AdvanceSchedule
          BuildIndex PutOperation AdvanceOperation BackfillRun Restart ExtendClaim SettleLease
          Replay Edit ExtendNotedClaim AdvanceLane GiveUp Debounce FixLane RewindLanes RunIdleSchedule
          RewindWaits FillLoss ForgetLeftovers CancelUnfinished=7
        JobCommand: Time RequestId Terms HasDelay
        KeyedCommand: Key
        ClientCommand: IfMatch
        VersionCommand: Version
        WriteJob: Salt TriggerTime Content RouteRevision Fingerprint
        RescheduleJob: Salt TriggerTime RouteRevision
        ClaimJob: Attempt Route RouteRevision RouteCreated Mode TimeoutMs AttemptsMax RetryForMs Due SendBy Supersedes
          OnDead LeaseMs AwaitsReceipt
        ExtendClaim: Claim LeaseMs Note
        WorkNote: Worker Progress Sequence Process
        AttemptDetails: Worker ErrorType ErrorStack
        SettleLease: Route Salt
        OnDeadTerms: Route VNodeCount
        RecordOutcome: Claim Outcome At HttpStatus Error DurationMs Due WroteNothing KeepsDelivered Message
          TraceId Details Progress OpenedAt ClosedMs
        RefileJob: ToBacklog
        EndJobWithoutRoute: RouteCreated
        AdvanceLane: Step Found End
        FixLane: Limits IfUnset
        RewindLanes: Lanes Ends
        RewindWaits: Schedules Jobs Ends
        ChangeLane: Terms IsRestore
        LanePosition: TriggerTime Version Job
        LaneTerms: Concurrency GapMs
        DebounceJob: WaitMaxMs
        ListLanes: Database Limit
        LaneView: Key Terms ParkedCount HolderCount Blocker BlockerState BlockerAttempts BlockerDue FirstWait IsFixed
        AdvanceDueFloor: Floor AsOf
        AdvanceFinishedFloor: Floor DeadFloor
        FenceRoute: Route RouteRevision IsForced RouteFloor
        RestoreJobs: Salt RouteRevision Block
        CancelJob: IfUnfinished=7
        ForgetLeftovers: Operations RouteFloor
        FillLoss: Source Part Rows Limits NumbersFrom RouteRevision
        FillPart: Jobs Schedule Lane End
        FillSource: BegunAt Database
        FillVNode: Command
        FillCatalog: Source Route Database IsEnd
        LossState: None Earlier Filled Open
        KeyRange: From To
        RestartVNode: NumbersFrom
        RestartSystem: NumbersFrom
        ScheduleCommand: IfMatch RouteRevision Salt
        PutSchedule: Definition OnlyCreates Switch
        TimetableSwitch: Version Since HandledCount Dropped
        BackfillSchedule: Occurrence Range Later
        RestoreSchedule: Row NumbersFrom
        AdvanceSchedule: Step Occurrence Skipped Next Missed ZoneEdition IsZoneUnknown IsRouteDeleted Salt CutsDelay
          Closed AwaitedSince
        RunSchedule: IfIdle
        ClosedTime: PastMs From Until
        ScheduleDefinition: Timetable Content Missed MissedWindowMs Overlap JitterMs KeepLast PausesWithRoute
          Alert ReplacesRetries
        AlertTerms: Route AfterMs OnRecovery
        SuccessWatch: Succeeded SucceededAt NotBefore Awaited AwaitedSince OverdueSince Closed
        Timetable: Cron EveryMs Anchor Dates Zone Start End Count ExcludedDays Dialect Calendar
        CronDialect: None Crontab Quartz Spring Hangfire Aws
        CalendarInterval: Count Unit Anchor
        CalendarUnit: Days Weeks Months Years
        ScheduleRow: State Version Step CreatedAt Definition RouteRevision Cursor Next WakeAt ZoneEdition IsWaiting
          Missed RestoredAt ZoneChanges CreatedCount SkippedCount Skips Open Finished Settled Watch
        SkipReason: Outage Paused Overlap Restored RouteDeleted Limit Duplicate Updated
        PutOperation: Spec Quota IsStop SeenStart
        AdvanceOperation: Operation Step Cursor Items Salt RouteRevision
        OperationSpec: Id Action Filter ByMs Limit Quotas ExpectedCount CreatedAt StartedBy
        OperationRow: Spec Start Quota Cursor StepCount ChangedCount SkippedCount MarkCount IsStopped FinishedAt
          BarrierCount HasSkippedLane ReplayTime
        BulkAction: Cancel Run Redrive Move Delete Replay
        JobFilter: Database Collection IdPrefix Route States Tags Due Finished IsReplayableOnly Reason LaneId
        QueryKind: Jobs Count Histogram Collections Routes Operations Reasons Undecided=7 Tagged=7
        VNodeQuery: Kind Filter After AfterName Limit StepMs
        QueryResult: Jobs Reached Counts Groups GroupsReached Operations
        JobContent: Route Mode Meta Trace TraceState ExpireAfterMs Nominal Tags OriginVNode Progress
          Lane LaneRank KeepsLaneLimits
        TraceContext: TraceId ParentId Flags
        DatabaseTerms: FinishedExtraMs DeadExtraMs Refusal
        KeyedCall: Key RequestId
        JobRequestKind: Create Upsert Cancel RunNow Redrive Move Replay Edit GiveUp Debounce CancelUnfinished=7
        JobRequest: Kind TriggerTime DelayMs Content IfMatch WaitMaxMs
        CreateJobBlock: Jobs=7
        BlockAnswers: Answers
        RestoreJobBlock: Block ChecksLimits
        ChangeSchedule: Command ChecksLimits
        ListCall`1: Range
        ListRange: Database Collection After RowsMax ItemsMax BytesMax
        ListJobs: State Route From ToExclusive
        ListPage`1: Items Next
        BackupRow: Key State Due Row
        ScheduleView: Key Row
        GetSchedule: FindsSuccess
        ListSchedules: FindsSuccess IsOverdueOnly IdPrefix=7
        SearchVNode: Query
        ForecastVNode: Query
        ForecastQuery: Database From WindowMs StepMs Routes JobsMax SchedulesMax
        VNodeForecast: Stored Coming IsExact
        DueRun: First Last Count
        ChangeOperation: Spec IsStop SeenStart
        LeaseCall: Lease
        LeaseId: Route Version Claim Salt
        ExtendLease: LeaseMs Note
        LeaseView: Status LeaseMs
        LeaseStatus: Held Cancelled TimedOut
        EndLease: Result DelayMs Message Details Progress TraceId
        WorkResult: Done Retry Dead Release Postpone Decline
        SystemCall: Command
        JobAnswer: Code Version State IsNew Offset Cancel AttemptCount TriggerTime EarlierAttempts CreatedAt
          HasSameContent UnfinishedCount RestoredCount Body IsDeletePending HasChanged FilledCount FilledThrough
          Warning
        JobView: Key State Version TriggerTime Due CreatedAt Content AttemptCount
          Attempts LastStatus LatenessMs IsStopped EndedAt Salt Worker IsParked Blocker Successor StartedAt
          LaneWaitEnd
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
          ProxyRefused NotHttp ConnectClosed RouteKeyMissing LeaseExpired Worker Postponed Declined
          InDoubt
        CancelResult: None Won Stopped Erased
        SystemCommandKind: PutRoute MarkRouteDeleting FinishRouteDelete UndoRouteDelete PauseRoute ResumeRoute
          AdmitNode RetireNode GrantPermits PatchRoute PutDatabase RaiseLevel
          RestoreRoute CreateKey DeleteKey Restart DeleteDatabase ForgetNode FillCatalog
        SystemCommand: RequestId Time
        WriteRoute: Route RoutesMax
        EditRoute: Fields IfMatch
        RestoreRoute: NumbersFrom ChecksLimits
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
          Authorities ClientCertificate Secrets OnDead LeaseMs KeepsResponses KeepsDelivered Hours
          IsPausedByRestore=7
        WeeklyHours: Zone Ranges ClosedDays
        WeeklyRange: Days FromMinute ToMinute
        RouteFields: None WebhookUrl Mode TimeoutMs AttemptsMax RetryForMs BackoffInitialMs BackoffMaxMs
          Concurrency RatePerSecond IsPaused PrefersNew Method Headers Authorities ClientCertificate Secrets
          OnDead All LeaseMs KeepsResponses KeepsDelivered Keeps Hours
        Database: Name Revision RoutesMax JobsMax JobBytesMax ClaimsMax RequestBytesMax AllowNetworks
          FinishedRetentionMs DeadRetentionMs KeepsDelivered
        ApiKey: Id Name Revision Sha256 Scopes CreatedAt ExpiresAt
        NodeRecord: Node Name Incarnation IsRetired AdmittedAt
        NodeMessageKind: PermitRequest PermitResponse ForwardOutcomes FenceRequest FenceResponse DatabaseUsage
          OpenAttempts UsageCheck PullDemand PullSupply Contacts HashRequest HashResponse LongOperations=7
        NodeMessage: Kind From Group Replica Body Level
        PermitRequest: Node Incarnation Session Sequence AdoptedTerm AdoptedNumber LevelMax RouteRevision
          Demands
        PermitDemand: Route HeldSlots HeldRate WantedSlots WantedRate SendAgesMs SendCount
        PermitGrant: Route Slots Rate Since
        PermitResponse: Node Session Sequence Number Code Term RouteRevision Grants
        RouteFence: Route Revision IsForced UnfinishedCount VNodes Floor Code
        DatabaseUse: Jobs Bytes
        UsageCheck: Database Round IsAnswer Applied Pending
        PullDemand: Route Session Grant SlotCount SendsReceipts
        ContactList: Session TakesLeaders Heard Disks
        DiskWaits: LogMs DataMs IsLogStalled
        PullSupply: Route Waiting Session Grant LeftCount Handed
        PulledJob: Group Key Lease Attempt TriggerTime LeaseMs TimeoutMs Content From LapseCount
        PeerBatchHeader: From To Channel Session SentBytes SeenSession SeenBytes DueNow WallNow IsStorageFull
          Level
        PeerChannel: Control Data
        RaftMessageKind: RequestPreVote PreVoteResponse RequestVote VoteResponse AppendEntries AppendResponse
          Heartbeat HeartbeatResponse InstallSnapshot InstallSnapshotResponse TimeoutNow RowsWanted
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
        typeof(FillPart), typeof(FillSource), typeof(LossState), typeof(KeyRange), typeof(BlockAnswers),
    ];
}
