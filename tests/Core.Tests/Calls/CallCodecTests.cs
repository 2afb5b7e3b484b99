using TimeMachine.Core.Calls;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Forecasts;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Tests.Node;
using TimeMachine.Core.Tests.Search;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Tests.Calls;

public sealed class CallCodecTests
{
    private static readonly JobKey Key = JobKey.Of("d", "c", "i");
    private static readonly RouteKey Route = RouteKey.Of("d", "r");
    private static readonly JobContent Content = new() { Route = Route, Meta = "{}"u8.ToArray() };
    private static readonly ListRange Range = new("d", "c") { After = Key, RowsMax = 7, ItemsMax = 3, BytesMax = 9 };

    private static readonly ScheduleDefinition Definition =
        new() { Timetable = new Timetable { Cron = "0 0 1 1 *" }, Content = Content };

    private static readonly GroupCall[] Calls =
    [
        new JobRequest
        {
            Kind = JobRequestKind.Upsert,
            Key = Key,
            RequestId = new RequestId(77),
            DelayMs = 1_500,
            Content = Content with { Mode = DeliveryMode.AtMostOnce, ExpireAfterMs = 60_000 },
            IfMatch = new CommandNumber(-1),
        },
        new GetJob { Key = Key },
        new RestoreJobBlock { Key = Key, RequestId = new RequestId(1), Block = new byte[] { 2 }, ChecksLimits = true },
        new ChangeSchedule
        {
            Key = Key,
            RequestId = new RequestId(2),
            Command = new PutSchedule { Definition = Definition },
        },
        new GetSchedule { Key = Key },
        new ListJobs { Range = Range, State = JobState.Dead, Route = Route, From = new(5), ToExclusive = new(9) },
        new ListSchedules { Range = Range },
        new ListBackupRows { Range = new ListRange("", "") },
        new SearchVNode(SearchCodecTests.Query),
        new ChangeOperation(SearchCodecTests.Spec) { SeenStart = new CommandNumber(3) },
        new SystemCall(NodeWorld.Delete(request: 4)),
        new ExtendLease { Key = Key, Lease = new LeaseId(Route, new(1), new(2), Salt: 3), LeaseMs = 4 },
        new EndLease
        {
            Key = Key,
            Lease = new LeaseId(Route, new(1), new(2), Salt: 3),
            Result = WorkResult.Retry,
            DelayMs = 4,
            Message = "no",
        },
        new ListLanes("d", Limit: 5),
        new JobRequest { Kind = JobRequestKind.Debounce, Key = Key, Content = Content, WaitMaxMs = 9 },
        new ForecastVNode(new() { Database = "d", From = new(1), WindowMs = 60_000, StepMs = 1_000, Routes = [Route] }),
        new GetLane { Key = Key },
        new ChangeLane { Key = Key, RequestId = new RequestId(2), Terms = new LaneTerms(3), IsRestore = true },
        new ListFixedLanes { Range = Range },
        new GetLosses { Key = Key },
        new FillVNode { Key = Key, RequestId = new RequestId(2), Command = Losses.LossCodecTests.Sample },
        new CreateJobBlock
        {
            Key = Key,
            Jobs = [new() { Kind = JobRequestKind.Create, Key = Key, RequestId = new RequestId(2), Content = Content }],
        },
        new ListLanesByKey { Range = Range },
    ];

    private static readonly JobView Job = new()
    {
        Key = Key,
        State = JobState.Dead,
        Version = new CommandNumber(65_536),
        TriggerTime = new UnixMs(6),
        Content = Content,
        Attempts = [new AttemptRecord(1, new UnixMs(7), 500, AttemptError.Status, 8)],
    };

    private static readonly LaneView Lane = new(Key, new LaneTerms(1, GapMs: 2), ParkedCount: 3, HolderCount: 1)
    {
        Blocker = Key,
        BlockerState = JobState.Retrying,
        BlockerAttempts = 4,
        BlockerDue = new UnixMs(5),
    };

    private static CallReply[] Replies
    {
        get
        {
            var vnode = new Jobs.AVnode();
            var put = new PutSchedule { Key = Key, Time = vnode.Now, Definition = Definition };
            var schedule = (ScheduleView)vnode.Apply(put).Body!;
            IAnswerBody[] bodies =
            [
                Job,
                schedule,
                new ListPage<JobView>([Job], Key),
                new ListPage<ScheduleView>([schedule], default),
                new ListPage<BackupRow>([new BackupRow(Key, JobState.Claimed, new UnixMs(1), new byte[] { 2 })], Key),
                SearchCodecTests.Result,
                SearchCodecTests.Result.Operations[0],
                new LeaseView(LeaseStatus.Cancelled, LeaseMs: 5),
                new ListPage<LaneView>([Lane], default),
                Job with { IsParked = true, Blocker = Key, Successor = (new CommandNumber(8), new UnixMs(9)) },
                new VNodeForecast([[new DueRun(new UnixMs(1), new UnixMs(2), Count: 3)]], [[]], IsExact: true),
                Lane with { FirstWait = new UnixMs(6), IsFixed = true },
                Losses.LossCodecTests.List,
                new BlockAnswers([new JobAnswer(ErrorCode.JobExists)]),
            ];
            var refusal = new JobAnswer(ErrorCode.TooLate, new CommandNumber(5), JobState.Retrying)
            {
                IsNew = true,
                Cancel = CancelResult.Stopped,
                AttemptCount = 3,
                UnfinishedCount = 4,
                HasSameContent = false,
            };
            return
            [
                new CallReply(refusal, new NodeId(2)),
                .. bodies.Select(body => new CallReply(new JobAnswer(ErrorCode.None) { Body = body })),
            ];
        }
    }

    [Fact]
    public void Each_kind_of_call_and_of_body_has_a_sample()
    {
        var kinds = typeof(GroupCall).Assembly.GetTypes().Where(type => type is { IsAbstract: false }).ToList();

        var sampled = Replies.Select(reply => reply.Answer.Body)
            .Concat(Replies.Select(reply => (reply.Answer.Body as ListPage<BackupRow>)?.Items[0]))
            .Concat<object?>(Calls).OfType<object>().Select(sample => sample.GetType().Name);

        var sent = kinds.Where(
            kind => kind.IsSubclassOf(typeof(GroupCall)) || kind.IsAssignableTo(typeof(IAnswerBody)));

        // A poll or a watch is answered by the node at which it has arrived.
        Assert.Equal(
            [nameof(Core.Node.PulledJobs), nameof(Core.Node.WatchedRoutes)],
            sent.Select(type => type.Name).Except(sampled).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void The_bytes_of_calls_and_replies_are_pinned()
    {
        var written = Calls.Select(BytesOf).Concat(Replies.Select(BytesOf)).Select(Convert.ToHexString);

        var actual = string.Join(' ', written);
        Assert.True(actual == CallGolden.Bytes.Replace("\n", "", StringComparison.Ordinal).Replace('|', ' '), actual);
    }

    [Fact]
    public void A_call_is_read_as_it_was_written() => Assert.All(Calls, call =>
    {
        var read = CallCodec.ReadCall(BytesOf(call), FeatureLevel.Newest);

        Assert.IsType(call.GetType(), read);
        Assert.Equal(BytesOf(call), BytesOf(read!));
    });

    [Fact]
    public void A_reply_is_read_as_it_was_written() => Assert.All(Replies, reply =>
    {
        var read = CallCodec.ReadReply(BytesOf(reply))!.Value;

        Assert.Equal(reply.Answer with { Body = null }, read.Answer with { Body = null });
        Assert.Equal(reply.Answer.Body?.GetType(), read.Answer.Body?.GetType());
        Assert.Equal(BytesOf(reply), BytesOf(read));
    });

    [Fact]
    public void A_message_that_is_cut_short_or_too_long_is_refused()
    {
        Assert.All(Calls.Select(BytesOf).SelectMany(Changed), bytes =>
            Assert.Null(CallCodec.ReadCall(bytes, FeatureLevel.Newest)));
        Assert.All(Replies.Select(BytesOf).SelectMany(Changed), bytes => Assert.Null(CallCodec.ReadReply(bytes)));

        static IEnumerable<byte[]> Changed(byte[] whole) =>
            Enumerable.Range(0, whole.Length).Select(length => whole[..length]).Append([.. whole, 0]);
    }

    [Fact]
    public void A_page_of_lanes_needs_its_level() =>
        Assert.Null(CallCodec.ReadCall(BytesOf(new ListLanesByKey { Range = Range }), FeatureLevel.Floor));

    [Fact]
    public void A_call_above_the_level_of_the_node_is_refused()
    {
        var call = new SearchVNode(new(QueryKind.Undecided, new JobFilter { Database = "d" }));

        Assert.Null(CallCodec.ReadCall(BytesOf(call), FeatureLevel.Floor));
        Assert.Equal(call, CallCodec.ReadCall(BytesOf(call), FeatureLevel.Undecided));
    }

    [Fact]
    public void Changed_bytes_are_refused_or_read_without_a_crash()
    {
        var (draws, readCount) = (new SplitMix64(1), 0);
        var (calls, replies) = (Calls.Select(BytesOf).ToList(), Replies.Select(BytesOf).ToList());
        for (var i = 0; i < 10_000; i++)
        {
            byte[] call = [.. calls[i % calls.Count]], reply = [.. replies[i % replies.Count]];
            (call[draws.Below(call.Length)], reply[draws.Below(reply.Length)]) = ((byte)draws.Next(), (byte)i);

            readCount += CallCodec.ReadCall(call, FeatureLevel.Newest) is null ? 0 : 1;
            readCount += CallCodec.ReadReply(reply) is null ? 0 : 1;
        }

        Assert.InRange(readCount, 1_000, 19_000);
    }

    [Fact]
    public void The_options_of_reads_of_schedules_need_their_level()
    {
        GroupCall[] calls =
        [
            new GetSchedule { Key = Key, FindsSuccess = true },
            new ListSchedules { Range = Range, FindsSuccess = true },
            new ListSchedules { Range = Range, IsOverdueOnly = true },
        ];

        Assert.Equal([1, 1, 2], calls.Select(call => BytesOf(call)[^1]));
        Assert.Equal(calls, calls.Select(call => CallCodec.ReadCall(BytesOf(call), FeatureLevel.Floor)));
    }

    [Fact]
    public void A_prefix_of_schedules_needs_its_level_and_a_collection()
    {
        var call = new ListSchedules { Range = new("d", "c"), IdPrefix = "a:" };
        var ofAll = call with { Range = new("d", "") };

        Assert.Equal("0402613A", Convert.ToHexString(BytesOf(call)[^4..]));
        Assert.Equal(call, CallCodec.ReadCall(BytesOf(call), FeatureLevel.SchedulePrefixes));
        Assert.Null(CallCodec.ReadCall(BytesOf(call), FeatureLevel.Floor));
        Assert.Null(CallCodec.ReadCall(BytesOf(ofAll), FeatureLevel.SchedulePrefixes));
    }

    [Fact]
    public void A_schedule_with_a_field_out_of_range_never_reaches_the_log()
    {
        var command = new PutSchedule { Definition = Definition with { JitterMs = -1 } };

        Assert.Null(new ChangeSchedule { Key = Key, Command = command }.ToCommand());
    }

    private static byte[] BytesOf(GroupCall call)
    {
        var writer = new ByteWriter();
        CallCodec.Write(writer, call);
        return writer.Written.ToArray();
    }

    private static byte[] BytesOf(CallReply reply)
    {
        var writer = new ByteWriter();
        CallCodec.Write(writer, reply);
        return writer.Written.ToArray();
    }
}
