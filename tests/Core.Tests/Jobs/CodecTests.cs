using TimeMachine.Core.Calls;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Tests.Jobs;

public sealed class CodecTests
{
    private static readonly JobKey Key = JobKey.Of("d", "c", "i");
    private static readonly RouteKey Route = RouteKey.Of("d", "r");

    [Fact]
    public void The_bytes_of_every_command_are_pinned()
    {
        var batch = new LevelBatch { Level = FeatureLevel.None };
        foreach (var command in Samples())
        {
            Assert.True(batch.TryAdd(command));
        }

        var all = Samples().Concat(ScheduleCodecTests.Samples).Concat(Search.SearchCodecTests.Samples)
            .Append(BackfillTests.Sample).Append(Recovery.MajorityRecoveryTests.Sample).Concat(LeaseCodecTests.Samples)
            .Append(ReplayTests.Sample).Append(new EditJob()).Append(LeaseCodecTests.Noted)
            .Concat(Flow.FlowCodecTests.Samples).Concat(Flow.LaneCodecTests.Samples[..2])
            .Append(new RunSchedule { IfIdle = true }).Append(Clocks.WaitCodecTests.Sample)
            .Append(Losses.LossCodecTests.Sample).Append(ForgetLeftoversTests.Sample)
            .Append(new CancelJob { Key = AVnode.Key("a"), IfMatch = new(7), IfUnfinished = true });
        Assert.Equal(Enum.GetValues<JobCommandKind>(), all.Select(static command => command.Kind));
        Assert.Equal(CodecGolden.Batch, Convert.ToHexString(batch.Payload));
    }

    [Fact]
    public void The_bytes_of_the_end_of_a_job_whose_route_was_replaced_are_pinned()
    {
        var batch = new CommandBatch();

        batch.TryAdd(OfVersion(new EndJobWithoutRoute { RouteCreated = new CommandNumber(8) }));

        Assert.Equal("0401000000" + "0900D00F056400630069808008" + "10", Convert.ToHexString(batch.Payload));
    }

    [Fact]
    public void Every_command_is_read_as_it_was_written()
    {
        foreach (var command in Samples())
        {
            var batch = new CommandBatch();
            batch.TryAdd(command);

            Assert.Equal(ErrorCode.None, CommandBatch.TryDecode(batch.Payload, out var commands));

            Assert.Equal(Split(command), Split(Assert.Single(commands)));
        }
    }

    [Fact]
    public void A_newer_version_is_refused_as_such()
    {
        byte[] newer = [(byte)(ReplayRules.Current.Version + 1), 1, 0, 0, 0, 99];

        Assert.Equal(ErrorCode.UnsupportedFormat, CommandBatch.TryDecode(newer, out _));
    }

    [Fact]
    public void A_batch_is_full_at_its_bytes_but_one_command_always_fits()
    {
        var batch = new CommandBatch();
        var large = Written(new CreateJob()) with { Content = new() { Route = Route, Meta = new byte[200_000] } };

        Assert.True(batch.TryAdd(large));
        Assert.False(batch.TryAdd(Samples()[3]));

        Assert.Equal(1, batch.Count);
        Assert.Equal(ErrorCode.None, CommandBatch.TryDecode(batch.Payload, out _));
    }

    [Fact]
    public void A_batch_without_commands_is_malformed()
    {
        Assert.Equal(ErrorCode.MalformedFormat, CommandBatch.TryDecode(new CommandBatch().Payload, out _));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Bytes_of_any_kind_never_crash_a_decoder_and_what_it_takes_is_canonical(ulong seed)
    {
        var draws = new SplitMix64(seed);
        var valid = Convert.FromHexString(CodecGolden.Batch);
        for (var i = 0; i < 5_000; i++)
        {
            var bytes = draws.Chance(1, 4) ? Noise(ref draws) : Mutated(ref draws, valid);

            var code = CommandBatch.TryDecode(bytes, out var commands);

            Assert.True(code is ErrorCode.None or ErrorCode.MalformedFormat or ErrorCode.UnsupportedFormat);
            if (code == ErrorCode.None)
            {
                var batch = new CommandBatch();
                Assert.True(commands.All(batch.TryAdd));
                Assert.Equal(bytes[1..], batch.Payload[1..].ToArray());
            }
        }
    }

    [Fact]
    public void A_decoder_allocates_no_more_than_the_input_allows()
    {
        byte[] greedy = [ReplayRules.Current.Version, 0xFF, 0xFF, 0, 0, 1, 0xFF, 0xFF, 0xFF, 0x7F];
        CommandBatch.TryDecode(greedy, out _);
        CallCodec.ReadCall(greedy, FeatureLevel.Newest);
        CallCodec.ReadReply(greedy);
        var before = GC.GetAllocatedBytesForCurrentThread();

        CommandBatch.TryDecode(greedy, out _);
        CallCodec.ReadCall(greedy, FeatureLevel.Newest);
        CallCodec.ReadReply(greedy);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 4_096);
    }

    [Fact]
    public void The_rows_of_a_small_vnode_are_pinned()
    {
        var vnode = new AVnode { Level = new FeatureLevel(4) };
        vnode.Create("a");
        vnode.Claim("a");
        vnode.Create("b");
        vnode.Ask(JobCommandKind.Cancel, "b");
        vnode.Create("c");
        vnode.OnVersion(JobCommandKind.Refile, "c", flag: true);
        vnode.Machine.WriteCheckpoint();
        var rows = new List<StoredRow>();
        vnode.Store.Scan([], [0xFF], 100, rows);

        var actual = rows.ConvertAll(
            row => Convert.ToHexString(row.Key.Span) + " " + Convert.ToHexString(row.Value.Span));
        Assert.True(actual.SequenceEqual(CodecGolden.Rows), string.Join('\n', actual));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Damaged_rows_are_never_taken_for_jobs_and_never_crash(ulong seed)
    {
        var draws = new SplitMix64(seed);
        var rows = CodecGolden.Rows.Select(row => Convert.FromHexString(row.Split(' ')[1])).ToList();
        for (var i = 0; i < 5_000; i++)
        {
            var bytes = Mutated(ref draws, rows[(int)draws.Below(rows.Count)]);

            var row = JobRow.Decode(bytes);
            JobRow.TryReadEnd(bytes, out _, out _);
            new PurgeFilter(new(1), new(1)).IsBelowFloor(bytes, bytes);
            JobPlace.TryRead(bytes, out _);

            if (row is not null)
            {
                var writer = new ByteWriter();
                row.Write(writer);
                Assert.Equal(bytes, writer.Written.ToArray());
            }
        }
    }

    [Fact]
    public void Keys_of_jobs_order_and_part_as_their_names()
    {
        Assert.True(JobKey.Of("a", "b/c", "d") != JobKey.Of("a/b", "c", "d"));
        Assert.True(JobKey.Of("a", "b", "c") < JobKey.Of("a", "b", "ca"));
        Assert.True(JobKey.Of("a", "b", "z") < JobKey.Of("ab", "a", "a"));
        var key = JobKey.Of("shöp", "in", "voice{7}");
        Assert.Equal(("shöp", "in", "voice{7}"), (key.Database, key.Collection, key.Id));
        Assert.Equal(("shop", "r"), (RouteKey.Of("shop", "r").Database, RouteKey.Of("shop", "r").Id));
    }

    [Theory]
    [InlineData("")]
    [InlineData("ab")]
    [InlineData("a\0b")]
    [InlineData("a\0\0c")]
    [InlineData("a\0b\0c\0d")]
    [InlineData("a\0b\0")]
    public void Bytes_that_are_not_three_parts_are_no_key(string text)
    {
        Assert.False(JobKey.TryDecode(System.Text.Encoding.UTF8.GetBytes(text), out _));
    }

    private static byte[] Noise(ref SplitMix64 draws)
    {
        var bytes = new byte[draws.Below(80)];
        for (var i = 0; i < bytes.Length; i++)
        {
            bytes[i] = (byte)draws.Next();
        }

        return bytes;
    }

    private static byte[] Mutated(ref SplitMix64 draws, byte[] valid)
    {
        var bytes = draws.Chance(1, 3) ? valid[..(int)draws.Below(valid.Length)] : (byte[])valid.Clone();
        for (var flips = draws.Below(4); flips > 0 && bytes.Length > 0; flips--)
        {
            bytes[draws.Below(bytes.Length)] ^= (byte)(1 << (int)draws.Below(8));
        }

        return bytes;
    }

    private static T At<T>(T command)
        where T : JobCommand => command with { Time = new UnixMs(1_000) };

    private static T Asked<T>(T command)
        where T : KeyedCommand => At(command) with { Key = Key, RequestId = new RequestId(5) };

    private static T OfVersion<T>(T command)
        where T : VersionCommand => At(command) with { Key = Key, Version = new CommandNumber(65_536) };

    private static T Written<T>(T command)
        where T : WriteJob => Asked(command) with
        {
            TriggerTime = new UnixMs(2_000),
            RouteRevision = new CommandNumber(8),
            Content = new JobContent
            {
                Route = Route,
                Mode = DeliveryMode.AtLeastOnce,
                Meta = new byte[] { 0xAB, 0xCD },
                ExpireAfterMs = 60_000,
            },
            Fingerprint = 3,
            Salt = 0x0123_4567_89AB_CDEF,
        };

    /// <summary>Separates a command's bytes from its other fields, because slices compare by reference.</summary>
    private static (JobCommand Fields, string Bytes) Split(JobCommand command) => command switch
    {
        WriteJob write =>
            (write with { Content = write.Content.WithoutBody() }, Convert.ToHexString(write.Content.Meta.Span)),
        RestoreJobs restore => (restore with { Block = default }, Convert.ToHexString(restore.Block.Span)),
        _ => (command, ""),
    };

    private static List<JobCommand> Samples() =>
    [
        Written(new CreateJob()),
        Written(new UpsertJob { IfMatch = new CommandNumber(-1) }),
        Asked(new CancelJob { IfMatch = new CommandNumber(65_536) }),
        Asked(new RunJobNow { TriggerTime = new UnixMs(1_000), Salt = 7 }),
        Asked(new RedriveJob()),
        OfVersion(new ClaimJob
        {
            Attempt = 2,
            Route = Route,
            RouteRevision = new CommandNumber(8),
            Mode = DeliveryMode.AtMostOnce,
            TimeoutMs = 10_000,
            AttemptsMax = 3,
            RetryForMs = 3_600_000,
            Due = new UnixMs(2_000),
            SendBy = new UnixMs(3_000),
            Supersedes = new CommandNumber(131_072),
        }),
        OfVersion(new RecordOutcome
        {
            Claim = new CommandNumber(131_072),
            Outcome = OutcomeKind.Retry,
            At = new UnixMs(2_001),
            HttpStatus = 503,
            Error = AttemptError.Status,
            DurationMs = 12,
            Due = new UnixMs(5_000),
            WroteNothing = true,
        }),
        OfVersion(new ExpireJob()),
        OfVersion(new EndJobWithoutRoute()),
        OfVersion(new RefileJob { ToBacklog = true }),
        At(new AdvanceDueFloor { Floor = new UnixMs(9), AsOf = new LogIndex(7) }),
        At(new AdvanceFinishedFloor { Floor = new UnixMs(60_000), DeadFloor = new UnixMs(120_000) }),
        At(new FenceRoute { Route = Route, RouteRevision = new(8), RouteFloor = new(7), IsForced = true }),
        Asked(new MoveJob { TriggerTime = new UnixMs(2_000), Salt = 7, RouteRevision = new(8), IfMatch = new(65_536) }),
        Asked(new RestoreJobs { Salt = 7, Block = new byte[] { 1, 2 } }),
    ];
}
