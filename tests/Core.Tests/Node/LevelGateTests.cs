using System.Globalization;
using System.Reflection;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Node;
using TimeMachine.Core.SystemGroup;

namespace TimeMachine.Core.Tests.Node;

/// <summary>Each kind and each field that nodes write for each other has a feature level.</summary>
public sealed partial class LevelGateTests
{
    private const string Advice = " See docs/formats/README.md before you change LevelGateTests.Written.cs.";

    /// <summary>What the product says about each part above the first level.</summary>
    private static readonly Dictionary<string, FeatureLevel> Gates = new()
    {
        ["NodeMessageKind.OpenAttempts"] = NodeMessage.LevelOf(NodeMessageKind.OpenAttempts),
        ["NodeMessageKind.UsageCheck"] = NodeMessage.LevelOf(NodeMessageKind.UsageCheck),
        ["PermitDemand.SendCount"] = new Permits.PermitRequest
        {
            Node = default,
            Incarnation = 1,
            Session = 1,
            Sequence = 1,
            Demands = [new() { SendCount = 1 }],
        }.LevelNeeded,
        ["ContactList.Disks"] = FeatureLevel.DiskWaits,
        ["RaftMessageKind.RowsWanted"] = FeatureLevel.Repairs,
        ["JobCommandKind.BackfillRun"] = new BackfillSchedule { Later = [default] }.LevelNeeded,
        ["BackfillSchedule.Later"] = new BackfillSchedule { Later = [default] }.LevelNeeded,
        ["RestoreJobBlock.ChecksLimits"] =
            new RestoreJobBlock { Key = default, Block = default, ChecksLimits = true }.LevelNeeded,
        ["ChangeSchedule.ChecksLimits"] =
            new ChangeSchedule { Key = default, Command = new RestoreSchedule(), ChecksLimits = true }.LevelNeeded,
        ["RestoreRoute.ChecksLimits"] =
            new RestoreRoute { Route = NodeWorld.ARoute(), ChecksLimits = true }.LevelNeeded,
        ["CreateKey.AllowsMany"] = new CreateKey { ApiKey = null!, AllowsMany = true }.LevelNeeded,
        ["JobContent.Trace"] = new JobContent { Trace = ATrace }.LevelNeeded,
        ["JobContent.TraceState"] = new JobContent { TraceState = "a=1" }.LevelNeeded,
        ["JobContent.OriginVNode"] = new JobContent { OriginVNode = 0 }.LevelNeeded,
        ["JobContent.Nominal"] = new JobContent { Nominal = new UnixMs(1) }.LevelNeeded,
        ["JobCommandKind.PutSchedule"] = Jobs.ScheduleCodecTests.Samples[0].LevelNeeded,
        ["Timetable.Dialect"] = Jobs.ScheduleCodecTests.OfLevel3[0].LevelNeeded,
        ["Timetable.Calendar"] = Jobs.ScheduleCodecTests.OfLevel3[1].LevelNeeded,
        ["ScheduleDefinition.PausesWithRoute"] = Jobs.ScheduleCodecTests.OfLevel3[2].LevelNeeded,
        ["PutSchedule.Switch"] = Jobs.ScheduleCodecTests.OfLevel3[3].LevelNeeded,
        ["AdvanceSchedule.CutsDelay"] = Jobs.ScheduleCodecTests.OfLevel3[4].LevelNeeded,
        ["SkipReason.Updated"] = Jobs.ScheduleCodecTests.OfLevel3[5].LevelNeeded,
        ["ScheduleDefinition.Alert"] = Jobs.ScheduleCodecTests.WithAlerts[0].LevelNeeded,
        ["ScheduleRow.Watch"] = Jobs.ScheduleCodecTests.WithAlerts[1].LevelNeeded,
        ["AlertTerms.OnRecovery"] = Jobs.ScheduleCodecTests.OfLevel5[0].LevelNeeded,
        ["ScheduleDefinition.ReplacesRetries"] = Jobs.ScheduleCodecTests.OfLevel6[0].LevelNeeded,
        ["SuccessWatch.Closed"] = Jobs.ScheduleCodecTests.OfLevel5[1].LevelNeeded,
        ["AdvanceSchedule.Closed"] = Jobs.ScheduleCodecTests.OfLevel5[2].LevelNeeded,
        ["RunSchedule.IfIdle"] = Jobs.ScheduleCodecTests.OfLevel5[3].LevelNeeded,
        ["JobCommandKind.RunIdleSchedule"] = Jobs.ScheduleCodecTests.OfLevel5[3].LevelNeeded,
        ["GetSchedule.FindsSuccess"] = new GetSchedule { Key = default, FindsSuccess = true }.LevelNeeded,
        ["ListSchedules.FindsSuccess"] = new ListSchedules { Range = new("d", ""), FindsSuccess = true }.LevelNeeded,
        ["ListSchedules.IsOverdueOnly"] = new ListSchedules { Range = new("d", ""), IsOverdueOnly = true }.LevelNeeded,
        ["JobCommandKind.DeleteSchedule"] = new DeleteSchedule().LevelNeeded,
        ["JobCommandKind.PauseSchedule"] = new PauseSchedule().LevelNeeded,
        ["JobCommandKind.ResumeSchedule"] = new ResumeSchedule().LevelNeeded,
        ["JobCommandKind.RunSchedule"] = new RunSchedule().LevelNeeded,
        ["JobCommandKind.BackfillSchedule"] = new BackfillSchedule().LevelNeeded,
        ["JobCommandKind.RestoreSchedule"] = new RestoreSchedule().LevelNeeded,
        ["JobCommandKind.AdvanceSchedule"] = new AdvanceSchedule().LevelNeeded,
        ["JobContent.Tags"] = new JobContent { Tags = JobTags.Of([new("a", "1")]) }.LevelNeeded,
        ["JobCommandKind.BuildIndex"] = new BuildIndex().LevelNeeded,
        ["JobCommandKind.PutOperation"] = new PutOperation { Spec = ASpec }.LevelNeeded,
        ["PutOperation.SeenStart"] = new PutOperation { Spec = ASpec, SeenStart = new(1) }.LevelNeeded,
        ["ChangeOperation.SeenStart"] = new ChangeOperation(ASpec) { SeenStart = new(1) }.LevelNeeded,
        ["JobCommandKind.AdvanceOperation"] = new AdvanceOperation().LevelNeeded,
        ["SystemCommandKind.CreateKey"] = new CreateKey { ApiKey = null! }.LevelNeeded,
        ["SystemCommandKind.DeleteKey"] = new DeleteKey { KeyId = "" }.LevelNeeded,
        ["SystemCommandKind.DeleteDatabase"] = new DeleteDatabase { Name = "" }.LevelNeeded,
        ["SystemCommandKind.ForgetNode"] = new ForgetNode().LevelNeeded,
        ["JobCommandKind.Restart"] = new RestartVNode().LevelNeeded,
        ["SystemCommandKind.Restart"] = new RestartSystem().LevelNeeded,
        ["ClaimJob.OnDead"] = new ClaimJob { OnDead = new OnDeadTerms(default, 1) }.LevelNeeded,
        ["Route.OnDead"] = new PutRoute
        {
            Route = new() { Key = default, WebhookUrl = "", OnDead = RouteKey.Of("d", "r") },
        }.LevelNeeded,
        ["JobCommandKind.ExtendClaim"] = new ExtendClaim().LevelNeeded,
        ["JobCommandKind.SettleLease"] = new SettleLease().LevelNeeded,
        ["ClaimJob.LeaseMs"] = new ClaimJob { LeaseMs = 1 }.LevelNeeded,
        ["AttemptError.LeaseExpired"] = new RecordOutcome { Error = AttemptError.LeaseExpired }.LevelNeeded,
        ["AttemptError.Worker"] = new RecordOutcome { Error = AttemptError.Worker }.LevelNeeded,
        ["NodeMessageKind.PullDemand"] = NodeMessage.LevelOf(NodeMessageKind.PullDemand),
        ["NodeMessageKind.PullSupply"] = NodeMessage.LevelOf(NodeMessageKind.PullSupply),
        ["NodeMessageKind.Contacts"] = NodeMessage.LevelOf(NodeMessageKind.Contacts),
        ["NodeMessageKind.HashRequest"] = NodeMessage.LevelOf(NodeMessageKind.HashRequest),
        ["NodeMessageKind.HashResponse"] = NodeMessage.LevelOf(NodeMessageKind.HashResponse),
        ["ClaimJob.AwaitsReceipt"] = new ClaimJob { LeaseMs = 1, AwaitsReceipt = true }.LevelNeeded,
        ["JobCommandKind.ExtendNotedClaim"] = new ExtendClaim { Note = new("w") }.LevelNeeded,
        ["ExtendClaim.Note"] = new ExtendClaim { Note = new("w") }.LevelNeeded,
        ["ExtendLease.Note"] = new ExtendLease { Key = default, Lease = default, Note = new("w") }.LevelNeeded,
        ["WorkNote.Process"] = new ExtendClaim { Note = new("w") { Process = 1 } }.LevelNeeded,
        ["RecordOutcome.Details"] = new SettleLease { Details = AttemptDetails.Of("w") }.LevelNeeded,
        ["RecordOutcome.Progress"] = new SettleLease { Progress = "1" }.LevelNeeded,
        ["JobContent.Progress"] = new JobContent { Progress = "1" }.LevelNeeded,
        ["EndLease.Details"] = (AnEnd with { Details = AttemptDetails.Of("w") }).LevelNeeded,
        ["EndLease.Progress"] = (AnEnd with { Progress = "1" }).LevelNeeded,
        ["EndLease.TraceId"] = (AnEnd with { TraceId = 1 }).LevelNeeded,
        ["WorkResult.Postpone"] = (AnEnd with { Result = WorkResult.Postpone }).LevelNeeded,
        ["WorkResult.Decline"] = (AnEnd with { Result = WorkResult.Decline }).LevelNeeded,
        ["AttemptError.Postponed"] = new SettleLease { Error = AttemptError.Postponed }.LevelNeeded,
        ["EndJobWithoutRoute.RouteCreated"] = new EndJobWithoutRoute { RouteCreated = new(1) }.LevelNeeded,
        ["JobCommandKind.ForgetLeftovers"] = new ForgetLeftovers().LevelNeeded,
        ["JobCommandKind.FillLoss"] = new FillLoss().LevelNeeded,
        ["FillVNode.Command"] = new FillVNode { Key = default, Command = new() }.LevelNeeded,
        ["SystemCommandKind.FillCatalog"] = new FillCatalog().LevelNeeded,
        ["AttemptError.InDoubt"] = FeatureLevel.Doubts,
        ["AttemptError.Declined"] = new SettleLease { Error = AttemptError.Declined }.LevelNeeded,
        ["Route.LeaseMs"] = new PutRoute { Route = NodeWorld.ARoute() with { LeaseMs = 1 } }.LevelNeeded,
        ["RouteFields.LeaseMs"] =
            new PatchRoute { Route = NodeWorld.ARoute(), Fields = Catalog.RouteFields.LeaseMs }.LevelNeeded,
        ["RouteFields.OnDead"] =
            new PatchRoute { Route = NodeWorld.ARoute(), Fields = Catalog.RouteFields.OnDead }.LevelNeeded,
        ["JobCommandKind.Replay"] = new ReplayJob().LevelNeeded,
        ["JobRequestKind.Replay"] = new JobRequest { Kind = JobRequestKind.Replay, Key = default }.LevelNeeded,
        ["JobCommandKind.AdvanceLane"] = new AdvanceLane().LevelNeeded,
        ["JobCommandKind.FixLane"] = new FixLane().LevelNeeded,
        ["JobCommandKind.RewindLanes"] = new RewindLanes().LevelNeeded,
        ["JobCommandKind.RewindWaits"] = new RewindWaits().LevelNeeded,
        ["JobCommand.HasDelay"] = new ClientCommand[]
        {
            new CreateJob(), new EditJob(), new DebounceJob(), new MoveJob(), new RunJobNow(), new ReplayJob(),
        }.Min(static command => (command with { HasDelay = true }).LevelNeeded),
        ["ChangeLane.Terms"] = new ChangeLane { Key = default }.LevelNeeded,
        ["JobContent.KeepsLaneLimits"] = new JobContent { KeepsLaneLimits = true }.LevelNeeded,
        ["JobFilter.LaneId"] = (ASpec.Filter with { LaneId = "i" }).LevelNeeded,
        ["JobCommandKind.GiveUp"] = new GiveUpJob().LevelNeeded,
        ["JobCommandKind.Debounce"] = new DebounceJob().LevelNeeded,
        ["JobContent.Lane"] = new JobContent { Lane = new(1) }.AtLevel(FeatureLevel.First).LevelNeeded,
        ["JobRequestKind.GiveUp"] = new JobRequest { Kind = JobRequestKind.GiveUp, Key = default }.LevelNeeded,
        ["JobRequestKind.Debounce"] = new JobRequest { Kind = JobRequestKind.Debounce, Key = default }.LevelNeeded,
        ["ListBackupRows.KeepsWork"] = new ListBackupRows { Range = new("d", ""), KeepsWork = true }.LevelNeeded,
        ["JobCommandKind.Edit"] = new EditJob().LevelNeeded,
        ["JobRequestKind.Edit"] = new JobRequest { Kind = JobRequestKind.Edit, Key = default }.LevelNeeded,
        ["BulkAction.Replay"] = new ChangeOperation(ASpec with { Action = BulkAction.Replay }).LevelNeeded,
        ["JobFilter.IsReplayableOnly"] =
            new SearchVNode(new(QueryKind.Count, ASpec.Filter with { IsReplayableOnly = true })).LevelNeeded,
        ["JobFilter.Reason"] = new SearchVNode(new(QueryKind.Count, ASpec.Filter with { Reason = "r" })).LevelNeeded,
        ["OperationSpec.StartedBy"] = new ChangeOperation(ASpec with { StartedBy = "a" }).LevelNeeded,
        ["QueryKind.Reasons"] = new SearchVNode(new(QueryKind.Reasons, ASpec.Filter)).LevelNeeded,
        ["QueryKind.Undecided"] = new SearchVNode(new(QueryKind.Undecided, ASpec.Filter)).LevelNeeded,
        ["Database.KeepsDelivered"] =
            new PutDatabase { Database = new() { Name = "d", KeepsDelivered = true } }.LevelNeeded,
        ["RecordOutcome.KeepsDelivered"] = new RecordOutcome { KeepsDelivered = true }.LevelNeeded,
        ["RecordOutcome.OpenedAt"] = new RecordOutcome { OpenedAt = new UnixMs(1) }.LevelNeeded,
        ["RecordOutcome.ClosedMs"] = new RecordOutcome { ClosedMs = 1 }.LevelNeeded,
        ["Route.IsPausedByRestore"] =
            new RestoreRoute { Route = NodeWorld.ARoute() with { IsPausedByRestore = true } }.LevelNeeded,
        ["Route.Hours"] =
            new RestoreRoute { Route = NodeWorld.ARoute() with { Hours = new() { Ranges = [] } } }.LevelNeeded,
        ["RouteFields.Hours"] =
            new PatchRoute { Route = NodeWorld.ARoute(), Fields = Catalog.RouteFields.Hours }.LevelNeeded,
        ["ForecastVNode.Query"] = new ForecastVNode(null!).LevelNeeded,
        ["RecordOutcome.Message"] = new RecordOutcome { Message = "a" }.LevelNeeded,
        ["RecordOutcome.TraceId"] = new RecordOutcome { TraceId = 1 }.LevelNeeded,
        ["Route.KeepsResponses"] =
            new PutRoute { Route = NodeWorld.ARoute() with { KeepsResponses = true } }.LevelNeeded,
        ["Route.KeepsDelivered"] = new RestoreRoute
        {
            Route = NodeWorld.ARoute() with { KeepsDelivered = true },
            ChecksLimits = true,
        }.LevelNeeded,
        ["RouteFields.KeepsResponses"] =
            new PatchRoute { Route = NodeWorld.ARoute(), Fields = Catalog.RouteFields.KeepsResponses }.LevelNeeded,
        ["RouteFields.KeepsDelivered"] =
            new PatchRoute { Route = NodeWorld.ARoute(), Fields = Catalog.RouteFields.KeepsDelivered }.LevelNeeded,
        ["RouteFields.Keeps"] =
            new PatchRoute { Route = NodeWorld.ARoute(), Fields = Catalog.RouteFields.Keeps }.LevelNeeded,
    };

    private static TraceContext ATrace => new(TraceId: 1, ParentId: 1, Flags: 0);

    private static EndLease AnEnd => new() { Key = default, Lease = default, Result = WorkResult.Retry };

    private static OperationSpec ASpec => new() { Id = 1, Action = BulkAction.Run, Filter = new() { Database = "d" } };

    [Fact]
    public void The_highest_level_of_the_used_features_is_needed_in_any_order()
    {
        var needed = FeatureLevel.First
            .With(FeatureLevel.Pull, isUsed: true)
            .With(FeatureLevel.Origins, isUsed: false)
            .With(FeatureLevel.OnDead, isUsed: true);

        Assert.Equal(FeatureLevel.Pull, needed);
    }

    [Fact]
    public void Every_kind_and_field_that_is_written_has_a_level()
    {
        var listed = Listed().Keys.Order(StringComparer.Ordinal).ToList();
        var written = WrittenTypes.SelectMany(PartsOf).Order(StringComparer.Ordinal).ToList();

        var added = written.Except(listed).FirstOrDefault();
        var removed = listed.Except(written).FirstOrDefault();
        Assert.True(added is null, $"{added} has no level." + Advice);
        Assert.True(removed is null, $"{removed} is gone." + Advice);
    }

    [Fact]
    public void The_writers_know_the_levels()
    {
        foreach (var (part, level) in Listed().Where(static pair => pair.Value > FeatureLevel.First))
        {
            Assert.True(Gates.TryGetValue(part, out var gate), $"Nothing checks the level of {part}." + Advice);
            Assert.Equal((part, level), (part, gate));
            Assert.True(level <= FeatureLevel.Newest, $"{part} is never written: FeatureLevel.Newest is lower.");
        }
    }

    [Fact]
    public void Only_the_concurrency_of_a_pull_route_needs_a_level()
    {
        var limited = NodeWorld.ARoute() with { Concurrency = 1 };

        Assert.Equal(FeatureLevel.First, new PutRoute { Route = limited }.LevelNeeded);
        Assert.Equal(new FeatureLevel(4), new PatchRoute { Route = limited with { LeaseMs = 1 } }.LevelNeeded);
    }

    [Fact]
    public void A_kind_without_a_level_cannot_be_written()
    {
        var batch = new CommandBatch { Level = FeatureLevel.Newest };

        Assert.Throws<InvariantViolationException>(() => batch.TryAdd(new NextCommand()));
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 1)]
    [InlineData(2, 2)]
    [InlineData(4, 2)]
    [InlineData(5, 3)]
    public void A_batch_has_a_version_that_its_level_reads(ushort level, byte version) =>
        Assert.Equal(version, new CommandBatch { Level = new FeatureLevel(level) }.Payload[0]);

    [Fact]
    public void Requests_and_commands_need_the_level_of_their_content()
    {
        var content = new JobContent { Trace = ATrace };
        var request = new JobRequest { Kind = JobRequestKind.Create, Key = default, Content = content };

        Assert.Equal(FeatureLevel.Traces, request.LevelNeeded);
        Assert.Equal(FeatureLevel.Traces, request.ToCommand(default, salt: 0, routeRevision: default).LevelNeeded);
        Assert.Equal(FeatureLevel.First, request.Content.AtLevel(FeatureLevel.First).LevelNeeded);
    }

    private static Dictionary<string, FeatureLevel> Listed()
    {
        var levels = new Dictionary<string, FeatureLevel>();
        var type = "";
        foreach (var word in Written.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries))
        {
            if (word.EndsWith(':'))
            {
                type = word[..^1];
                continue;
            }

            var parts = word.Split('=');
            var level = parts.Length == 1 ? 0 : ushort.Parse(parts[1], CultureInfo.InvariantCulture);
            levels.Add($"{type}.{parts[0]}", new FeatureLevel((ushort)level));
        }

        return levels;
    }

    private static IEnumerable<string> PartsOf(Type type) => type.IsEnum
        ? Enum.GetNames(type).Select(name => $"{type.Name}.{name}")
        : type.GetProperties(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly)
            .Where(static property => property.CanWrite)
            .Select(property => $"{type.Name}.{property.Name}");

    private sealed record NextCommand : JobCommand
    {
        public override JobCommandKind Kind => Enum.GetValues<JobCommandKind>().Max() + 1;

        internal override JobAnswer Apply(ApplyContext vnode) => vnode.Done();

        private protected override void WriteFields(ByteWriter writer) => writer.U8(0);
    }
}
