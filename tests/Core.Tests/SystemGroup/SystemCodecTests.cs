using CsCheck;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Permits;
using TimeMachine.Core.SystemGroup;
using static TimeMachine.Core.Tests.SystemGroup.SystemDesk;

namespace TimeMachine.Core.Tests.SystemGroup;

public sealed class SystemCodecTests
{
    private const string GoldenPut =
        "0101010900000000000000000000000000000080A0ABFEF962010973686F70006D61696C00001968747470733A" +
        "2F2F6D61696C2E6578616D706C652F686F6F6B01904EE80780D098F701E807C0CF2405320000000004504F5354" +
        "0000000103010203FFFF03000101";
    private const string GoldenGrant =
        "01010900000000000000000000000000000000000A010973686F70006D61696C0203000000000000000405";
    private const string GoldenRequest =
        "0102030000000000000004000000000000000A0C08E0C50801010973686F70006D61696C01020304020506";
    private const string GoldenResponse =
        "010204000000000000000A1200000CE0C508010973686F70006D61696C070806";

    private const string GoldenRaise =
        "01010C00000000000000000000000000000000000101E0C508";
    private const string GoldenCreateKey =
        "01010E000000000000000000000000000000000001016101620007070707070707070707070707070707070707" +
        "070707070707070707070707070106726561643A2A1428";
    private const string GoldenAdmit =
        "01010700000000000000000000000000000000000161020300000000000000080A";

    [Fact]
    public void The_binary_forms_never_change()
    {
        Assert.Equal(GoldenPut, Convert.ToHexString(SystemCommandCodec.Encode(APut)));
        Assert.Equal(GoldenGrant, Convert.ToHexString(SystemCommandCodec.Encode(AGrant)));
        Assert.Equal(GoldenCreateKey, Convert.ToHexString(SystemCommandCodec.Encode(ACreateKey)));
        Assert.Equal(
            "01018E" + GoldenCreateKey[6..],
            Convert.ToHexString(SystemCommandCodec.Encode(ACreateKey with { AllowsMany = true })));
        Assert.Equal(GoldenRaise, Convert.ToHexString(SystemCommandCodec.Encode(ARaise)));
        Assert.Equal(GoldenAdmit, Convert.ToHexString(SystemCommandCodec.Encode(AnAdmission)));
        Assert.Equal(GoldenRequest, Convert.ToHexString(Bytes(writer => PermitCodec.Write(writer, ARequest))));
        Assert.Equal(GoldenResponse, Convert.ToHexString(Bytes(writer => PermitCodec.Write(writer, AResponse))));
    }

    [Fact]
    public void Kinds_that_share_a_layout_write_zero_for_the_fields_of_the_others()
    {
        const string Head = "0000000000000000000000000000000000";
        const string OnMail = Head + "0973686F70006D61696C";
        var revision = new CommandNumber(4);
        var undo = new UndoRouteDelete { Key = Key, Mark = revision, UnfinishedCount = 3, Refusal = (ErrorCode)7 };

        Assert.Equal($"010102{OnMail}010801000000", HexOf(Mark() with { IfMatch = revision, IsForced = true }));
        Assert.Equal($"010103{OnMail}010800060000", HexOf(Finish(revision) with { UnfinishedCount = 3 }));
        Assert.Equal($"010104{OnMail}010800060700", HexOf(undo));
        Assert.Equal($"010105{OnMail}010800000000", HexOf(Pause() with { IfMatch = revision }));
        Assert.Equal($"010106{OnMail}0000000000", HexOf(Resume()));
        Assert.Equal($"010108{Head}01610000000000000000000000", HexOf(new RetireNode { Name = "a" }));
    }

    [Fact]
    public void A_route_with_on_dead_has_version_2_and_only_a_patch_writes_the_bit_of_the_field()
    {
        var put = APut with { Route = ARoute() with { OnDead = RouteKey.Of("shop", "a") } };
        var patch = new PatchRoute { Route = put.Route, Fields = RouteFields.OnDead, IfMatch = put.IfMatch };
        var golden = GoldenPut.Replace("F96201", "F96202", StringComparison.Ordinal)
            .Replace("FFFF03", "0673686F700061FFFF03", StringComparison.Ordinal);

        Assert.Equal(golden, Convert.ToHexString(SystemCommandCodec.Encode(put)));
        Assert.EndsWith("0673686F700061808004000101", Convert.ToHexString(SystemCommandCodec.Encode(patch)));
        Assert.Equal(ErrorCode.None, SystemCommandCodec.TryDecode(Convert.FromHexString(golden), out var read));
        var readPut = Assert.IsType<PutRoute>(read[0]);
        Assert.Equal((put.Route.OnDead, RouteFields.All), (readPut.Route.OnDead, readPut.Fields));
    }

    [Fact]
    public void A_route_with_hours_has_version_5_and_ends_with_them()
    {
        var hours = new WeeklyHours { Ranges = [new WeeklyRange(Days: 0x1F, 540, 1_020)], ClosedDays = [21_177] };
        var put = APut with { Route = ARoute() with { Hours = hours } };
        var golden = GoldenPut.Replace("F96201", "F96205", StringComparison.Ordinal)
            .Replace("FFFF03", "00000000" + "03555443" + "011F9C04FC07" + "01B9A501FFFF03", StringComparison.Ordinal);

        Assert.Equal(golden, Convert.ToHexString(SystemCommandCodec.Encode(put)));
        Assert.Equal(ErrorCode.None, SystemCommandCodec.TryDecode(Convert.FromHexString(golden), out var read));
        Assert.True(Assert.IsType<PutRoute>(read[0]).Route.HasSameContent(put.Route));
    }

    [Fact]
    public void A_route_that_a_restore_has_paused_has_128_added_to_its_version()
    {
        var put = APut with { Route = ARoute() with { IsPausedByRestore = true } };
        var golden = GoldenPut.Replace("F96201", "F96281", StringComparison.Ordinal);

        Assert.Equal(golden, Convert.ToHexString(SystemCommandCodec.Encode(put)));
        Assert.Equal(ErrorCode.None, SystemCommandCodec.TryDecode(Convert.FromHexString(golden), out var read));
        Assert.True(Assert.IsType<PutRoute>(read[0]).Route.IsPausedByRestore);
    }

    [Fact]
    public void What_was_written_is_read_again()
    {
        Assert.Equal(Enum.GetValues<SystemCommandKind>(), AllKinds.Select(command => command.Kind).Distinct().Order());
        foreach (var command in AllKinds)
        {
            var bytes = SystemCommandCodec.Encode(command with { RequestId = new RequestId(9), Time = new UnixMs(8) });
            Assert.Equal(ErrorCode.None, SystemCommandCodec.TryDecode(bytes, out var read));
            Assert.IsType(command.GetType(), read.Single());
            Assert.Equal(bytes, SystemCommandCodec.Encode(read.Single()));
        }

        var request = Bytes(writer => PermitCodec.Write(writer, ARequest));
        Assert.Equal(ErrorCode.None, PermitCodec.TryRead(request, out PermitRequest? asked));
        Assert.Equal(request, Bytes(writer => PermitCodec.Write(writer, asked!)));
        var response = Bytes(writer => PermitCodec.Write(writer, AResponse));
        Assert.Equal(ErrorCode.None, PermitCodec.TryRead(response, out PermitResponse? answered));
        Assert.Equal(response, Bytes(writer => PermitCodec.Write(writer, answered!)));
    }

    [Fact]
    public void The_counts_of_sends_end_a_request_that_has_any()
    {
        var counted = ARequest with { Demands = [ARequest.Demands[0] with { SendCount = 9 }] };

        var bytes = Bytes(writer => PermitCodec.Write(writer, counted));
        var older = Bytes(writer => PermitCodec.Write(writer, ARequest));

        Assert.Equal((GoldenRequest + "09", GoldenRequest), (Convert.ToHexString(bytes), Convert.ToHexString(older)));
        Assert.Equal(ErrorCode.None, PermitCodec.TryRead(bytes, out PermitRequest? read));
        Assert.Equal(9, read!.Demands[0].SendCount);
    }

    [Fact]
    public void A_newer_version_is_refused_as_such()
    {
        byte[] bytes = [2, 0, 0];

        Assert.Equal(ErrorCode.UnsupportedFormat, SystemCommandCodec.TryDecode(bytes, out _));
        Assert.Equal(ErrorCode.UnsupportedFormat, PermitCodec.TryRead(bytes, out PermitRequest? _));
        Assert.Equal(ErrorCode.UnsupportedFormat, PermitCodec.TryRead(bytes, out PermitResponse? _));
    }

    [Fact]
    public void Random_and_mutated_bytes_are_refused_or_read_but_never_crash()
    {
        byte[][] forms =
        [
            SystemCommandCodec.Encode(APut), SystemCommandCodec.Encode(AGrant), SystemCommandCodec.Encode(ACreateKey),
            Bytes(writer => PermitCodec.Write(writer, ARequest)), Bytes(writer => PermitCodec.Write(writer, AResponse)),
        ];
        var mutated = Gen.Select(Gen.Int[0, 4], Gen.Int[0, 1_000], Gen.Byte, Gen.Int[0, 400]);
        mutated.SampleFixed(
            (form, place, value, length) =>
            {
                var bytes = forms[form].ToArray();
                bytes[place % bytes.Length] = value;
                ReadAll(bytes.AsSpan(0, Math.Min(length, bytes.Length)));
            },
            iter: 20_000);
        Gen.Byte.Array[0, 60].SampleFixed(bytes => ReadAll(bytes), iter: 20_000);
    }

    [Fact]
    public void A_route_shows_neither_secret_nor_address_in_text() =>
        Assert.Equal("shop/mail @0", ARoute().ToString());

    [Fact]
    public void A_route_outside_its_limits_is_refused()
    {
        Assert.True(RouteCodec.IsValid(ARoute()));
        Assert.False(RouteCodec.IsValid(ARoute() with { TimeoutMs = 0 }));
        Assert.False(RouteCodec.IsValid(ARoute() with { TimeoutMs = RouteLimits.TimeoutMsMax + 1 }));
        Assert.False(RouteCodec.IsValid(ARoute() with { WebhookUrl = "" }));
        Assert.False(RouteCodec.IsValid(ARoute() with { Secrets = [default] }));
        Assert.False(RouteCodec.IsValid(ARoute() with { Mode = 0 }));
        Assert.False(RouteCodec.IsValid(ARoute() with { RatePerSecond = -1 }));
    }

    /// <summary>The edge refuses such a route today; nodes keep those that were accepted before.</summary>
    [Fact]
    public void A_stored_route_whose_first_backoff_is_over_the_longest_is_still_read()
    {
        var route = ARoute() with { BackoffInitialMs = 5_000, BackoffMaxMs = 1_000 };
        var writer = new ByteWriter();
        RouteCodec.Write(writer, route);

        var reader = new ByteReader(writer.Written);
        var read = RouteCodec.Read(ref reader);

        Assert.True(RouteCodec.IsValid(route));
        Assert.True(read!.HasSameContent(route));
    }

    private static SystemCommand[] AllKinds =>
    [
        APut, AGrant, ACreateKey, ACreateKey with { AllowsMany = true }, ARaise, AnAdmission,
        new PatchRoute { Route = ARoute(), Fields = RouteFields.TimeoutMs, RoutesMax = 3, IfMatch = new(4) },
        new RestoreRoute { Route = ARoute(), NumbersFrom = new LogIndex(5) },
        new RestoreRoute { Route = ARoute(), NumbersFrom = new LogIndex(5), ChecksLimits = true, RoutesMax = 3 },
        Mark() with { IfMatch = new(4), IsForced = true },
        Finish(new CommandNumber(4)) with { UnfinishedCount = 2 },
        new UndoRouteDelete { Key = Key, Mark = new(4), UnfinishedCount = 2, Refusal = ErrorCode.VNodeFull },
        Pause() with { IfMatch = new(4) },
        Resume() with { IfMatch = new(4) },
        new PutDatabase
        {
            Database = new Database { Name = "shop", RoutesMax = 5, AllowNetworks = ["10.0.0.0/8"] },
            IfMatch = new(4),
        },
        new RetireNode { Name = "a" },
        new DeleteKey { KeyId = "a" },
        new DeleteDatabase { Name = "a", IfMatch = new(4) },
        new ForgetNode { Node = new NodeId(2) },
        new RestartSystem { NumbersFrom = new LogIndex(1) },
        new FillCatalog { Source = new(new UnixMs(1), "shop"), Route = ARoute() },
        new FillCatalog { Source = new(new UnixMs(1), ""), Database = new Database { Name = "shop" } },
    ];

    private static PutRoute APut => Put(ARoute(), request: 9) with
    {
        Time = new UnixMs(1_700_000_000_000),
        IfMatch = new CommandNumber(-1),
    };

    private static GrantPermits AGrant => new()
    {
        Grant = 5,
        Permits = [new PermitChange(Key, new NodeId(2), 3, 4, 5)],
    };

    private static CreateKey ACreateKey => new()
    {
        ApiKey = new ApiKey
        {
            Id = "a",
            Name = "b",
            Sha256 = Enumerable.Repeat((byte)7, ApiKeyLimits.HashBytes).ToArray(),
            Scopes = ["read:*"],
            CreatedAt = new UnixMs(10),
            ExpiresAt = new UnixMs(20),
        },
    };

    private static RaiseLevel ARaise => new()
    {
        Level = new FeatureLevel(1),
        NewestAdmission = new CommandNumber(70_000),
    };

    private static AdmitNode AnAdmission => new()
    {
        Name = "a",
        Node = new NodeId(2),
        Incarnation = 3,
        SilentMs = 4,
        LevelMax = new FeatureLevel(10),
    };

    private static PermitRequest ARequest => new()
    {
        Node = new NodeId(2),
        Incarnation = 3,
        Session = 4,
        Sequence = 5,
        AdoptedTerm = new Term(6),
        AdoptedNumber = 4,
        RouteRevision = new CommandNumber(70_000),
        LevelMax = new FeatureLevel(1),
        Demands = [new PermitDemand(Key, 1, 2, 3, 4) { SendAgesMs = new[] { 5, 6 } }],
    };

    private static PermitResponse AResponse => new()
    {
        Node = new NodeId(2),
        Session = 4,
        Sequence = 5,
        Number = 9,
        Term = new Term(6),
        RouteRevision = new CommandNumber(70_000),
        Grants = [new PermitGrant(Key, 7, 8) { Since = 3 }],
    };

    private static string HexOf(SystemCommand command) => Convert.ToHexString(SystemCommandCodec.Encode(command));

    private static byte[] Bytes(Action<ByteWriter> write)
    {
        var writer = new ByteWriter();
        write(writer);
        return writer.Written.ToArray();
    }

    private static void ReadAll(ReadOnlySpan<byte> bytes)
    {
        SystemCommandCodec.TryDecode(bytes, out _);
        PermitCodec.TryRead(bytes, out PermitRequest? _);
        PermitCodec.TryRead(bytes, out PermitResponse? _);
    }
}
