using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;

namespace TimeMachine.Core.Tests.Jobs;

/// <summary>The stored forms of docs/formats/pull.md.</summary>
public sealed class LeaseCodecTests
{
    private static readonly JobKey Key = JobKey.Of("d", "c", "i");
    private static readonly RouteKey Route = RouteKey.Of("d", "r");

    internal static JobCommand[] Samples { get; } =
    [
        new ExtendClaim { Key = Key, Claim = new(2), LeaseMs = 3 },
        new SettleLease
        {
            Key = Key,
            Version = new(1),
            Claim = new(2),
            Outcome = OutcomeKind.Retry,
            Error = AttemptError.Worker,
            Route = Route,
            Salt = 7,
            Message = "é",
        },
    ];

    internal static JobCommand Noted => (ExtendClaim)Samples[0] with { Note = new("w", "7", Sequence: 2) };

    [Fact]
    public void The_commands_are_pinned_and_read_as_they_were_written()
    {
        JobCommand[] commands = [.. Samples, new ClaimJob { Key = Key, Route = Route, LeaseMs = 5 }];
        var batch = new LevelBatch { Level = new FeatureLevel(3) };
        Assert.True(commands.All(batch.TryAdd));

        Assert.Equal(ErrorCode.None, CommandBatch.TryDecode(batch.Payload, out var read));

        Assert.Equal(commands, read);
        Assert.Equal(
            "0203000000" + "1D0000" + "056400630069" + "0403"
            + "1E0000" + "056400630069" + "0204" + "02" + "00" + "0000" + "19" + "000004" + "02C3A9"
            + "03640072" + "0700000000000000"
            + "060000" + "056400630069" + "0000" + "03640072" + "0000" + "4005" + "000000000000",
            Convert.ToHexString(batch.Payload));
    }

    [Fact]
    public void The_details_of_workers_are_pinned_and_read_as_they_were_written()
    {
        var settle = (SettleLease)Samples[1] with { Details = AttemptDetails.Of("w", "T", "s"), Progress = "7" };
        JobCommand[] commands = [Noted, settle with { Error = AttemptError.Postponed }];
        var batch = new LevelBatch { Level = new FeatureLevel(4) };
        Assert.True(commands.All(batch.TryAdd));

        Assert.Equal(ErrorCode.None, CommandBatch.TryDecode(batch.Payload, out var read));

        Assert.Equal(commands, read);
        Assert.Equal(
            "0202000000" + "210000" + "056400630069" + "0403" + "0177" + "0137" + "02"
            + "1E0000" + "056400630069" + "0204" + "02" + "00" + "0000" + "1A" + "000034" + "02C3A9"
            + "017701540173" + "0137" + "03640072" + "0700000000000000",
            Convert.ToHexString(batch.Payload));
    }

    [Fact]
    public void The_trace_of_a_worker_is_pinned()
    {
        var lease = new LeaseId(Route, new(1), new(2), Salt: 3);
        var call = new EndLease { Key = Key, Lease = lease, Result = WorkResult.Done, TraceId = 9 };
        var writer = new ByteWriter();

        call.WriteFields(writer);

        var reader = new ByteReader(writer.Written);
        Assert.Equal(call, EndLease.Read(ref reader));
        Assert.Equal(
            "056400630069" + "03640072" + "0204" + "0300000000000000" + "010000" + "000000" + "00"
            + "09".PadRight(32, '0'),
            Convert.ToHexString(writer.Written));
    }

    [Fact]
    public void An_attempt_with_details_is_pinned()
    {
        var attempt = new AttemptRecord(1, default, 0, AttemptError.Worker, 2) { Details = AttemptDetails.Of("w") };
        var writer = new ByteWriter();

        writer.Attempts([attempt]);

        var reader = new ByteReader(writer.Written);
        Assert.Equal("01" + "0100" + "0000" + "39" + "02" + "01770000", Convert.ToHexString(writer.Written));
        Assert.Equal([attempt], reader.Attempts());
    }

    [Fact]
    public void A_pull_route_has_its_own_version_and_ends_with_its_lease()
    {
        var route = new Route { Key = Route, WebhookUrl = "", LeaseMs = 1_000, TimeoutMs = 86_400_000 };
        var writer = new ByteWriter();

        RouteCodec.Write(writer, route);

        Assert.Equal((3, "00E807"), (writer.Written[0], Convert.ToHexString(writer.Written[^3..])));
        var reader = new ByteReader(writer.Written);
        Assert.True(route.HasSameContent(RouteCodec.Read(ref reader)!));
    }
}
