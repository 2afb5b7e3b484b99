using TimeMachine.Core.Catalog;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Losses;
using TimeMachine.Core.Primitives;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Simulation.Rows;

namespace TimeMachine.Releases;

/// <summary>A log of the system group, whose level rises step by step.</summary>
internal sealed class RandomSystemLog(Dice dice)
{
    private const int EntryCount = 200;
    private const int KeyCount = 4;
    private const long RestartedIndex = 1L << 30;

    private readonly SystemStateMachine _machine = SystemStateMachine.Load(new MemoryRowStore(), new SystemOptions());
    private readonly List<RecordedEntry> _entries = [];
    private UnixMs _now = new(1_800_000_000_000);

    /// <summary>The level at which a leader writes.</summary>
    private FeatureLevel Level => _machine.Level > FeatureLevel.Floor ? _machine.Level : FeatureLevel.Floor;

    /// <param name="hasManyKeys">Whether the log begins just below the lower limit of API keys.</param>
    public RecordedLog Write(bool hasManyKeys)
    {
        if (hasManyKeys)
        {
            var numbers = Enumerable.Range(KeyCount, CreateKey.FewKeysMax - 1);
            Append([.. numbers.Select(number => new CreateKey { ApiKey = KeyOf(number, number), Time = _now })]);
        }

        while (_entries.Count < EntryCount)
        {
            _now += dice.OneIn(50) ? dice.Pick(200_000, -10_000) : 100 * dice.Below(4);
            var command = dice.Pick(OfRoute, OfRoute, OfRoute, OfCatalog, OfNode, OfLevel)();
            if (command.LevelNeeded <= Level)
            {
                Append([command with { Time = _now, RequestId = dice.NextRequest() }]);
            }
        }

        return new RecordedLog(dice.Seed, IsSystem: true, _entries);
    }

    private static ApiKey KeyOf(int number, int nameNumber) => new()
    {
        Id = $"id{number}",
        Name = $"key{nameNumber}",
        Sha256 = (byte[])[(byte)(number >> 8), (byte)number, .. new byte[30]],
        Scopes = ["read:shop"],
    };

    private void Append(SystemCommand[] commands)
    {
        var writer = new ByteWriter();
        SystemCommandCodec.Write(writer, commands);
        var payload = writer.Written.ToArray();
        _machine.Apply(_machine.Applied + 1, new Term(1), EntryKind.Commands, payload, new ApplyOutput());
        _entries.Add(new RecordedEntry(payload));
    }

    private SystemCommand OfRoute()
    {
        var route = NextRoute();
        var restored = route with { IsPausedByRestore = !dice.OneIn(3) };
        var key = route.Key;
        var revision = _machine.FindRoute(key)?.Revision;
        var ifMatch = dice.Pick(null, null, revision, SystemCommand.MustNotExist);
        var fields = dice.Pick(RouteFields.AttemptsMax, RouteFields.OnDead, RouteFields.Keeps, RouteFields.Hours);
        var change = new PermitChange(key, new NodeId(1 + dice.Below(2)), Session: 1, dice.Below(7), dice.Below(7));
        return dice.Pick<SystemCommand>(
            new PutRoute { Route = route, IfMatch = ifMatch, RoutesMax = dice.Pick(0, 2) },
            new PutRoute { Route = route },
            new PatchRoute { Route = route, Fields = fields, IfMatch = ifMatch },
            new PatchRoute { Route = route with { IsPaused = dice.OneIn(2) }, Fields = RouteFields.IsPaused },
            new PauseRoute { Key = key },
            new ResumeRoute { Key = key },
            new MarkRouteDeleting { Key = key, IfMatch = ifMatch, IsForced = dice.OneIn(2) },
            new FinishRouteDelete { Key = key, Mark = revision },
            new UndoRouteDelete { Key = key, Mark = revision, UnfinishedCount = dice.Below(2) },
            new GrantPermits { Grant = _machine.Applied.Value, Permits = [change] },
            new RestoreRoute
            {
                Route = restored with { Created = new CommandNumber(9) },
                NumbersFrom = _machine.Applied + 5,
                ChecksLimits = dice.OneIn(2),
            },
            new FillCatalog { Source = new FillSource(_now - 300_000, ""), Route = restored });
    }

    private Route NextRoute()
    {
        var route = new Route
        {
            Key = RouteKey.Of("shop", $"route-{dice.Below(4)}"),
            WebhookUrl = "https://shop.example/hook",
            AttemptsMax = dice.Pick(10, 1_000),
            Concurrency = dice.Pick(0, 8),
            RatePerSecond = dice.Pick(0, 8),
        };
        var pull = route with { WebhookUrl = "", LeaseMs = 30_000, RatePerSecond = 0 };
        return dice.Pick(
            route,
            route with { Secrets = [new byte[24]], Headers = [new RouteHeader("X-Token", "a token")] },
            route with { OnDead = RouteKey.Of("shop", "dead"), Mode = DeliveryMode.AtMostOnce },
            route with { KeepsResponses = true, KeepsDelivered = true },
            route with { Hours = new WeeklyHours { Ranges = [new WeeklyRange(Days: 0x1F, 540, 1_020)] } },
            pull,
            pull with { TimeoutMs = RouteLimits.NoTimeoutMs });
    }

    private SystemCommand OfCatalog()
    {
        var database = new Database
        {
            Name = dice.Pick("shop", "games"),
            RoutesMax = dice.Pick<int?>(null, 3),
            KeepsDelivered = dice.OneIn(3),
        };
        var expiresAt = dice.Pick(default, _now + 2_000);
        var key = KeyOf(dice.Below(KeyCount), dice.Below(KeyCount)) with { ExpiresAt = expiresAt };
        return dice.Pick<SystemCommand>(
            new PutDatabase { Database = database },
            new DeleteDatabase { Name = database.Name },
            new CreateKey { ApiKey = key },
            new CreateKey { ApiKey = key, AllowsMany = true },
            new DeleteKey { KeyId = key.Id },
            new FillCatalog { Source = new FillSource(_now - 300_000, ""), Database = database },
            new FillCatalog { Source = new FillSource(_now - 300_000, ""), IsEnd = true });
    }

    private SystemCommand OfNode()
    {
        var admit = new AdmitNode
        {
            Name = $"node{dice.Below(4)}",
            Incarnation = dice.Pick(1UL, 2UL),
            SilentMs = dice.Pick(0, 600_000),
            LevelMax = dice.Pick(FeatureLevel.Newest, FeatureLevel.Newest, FeatureLevel.Floor),
        };
        return dice.Pick<SystemCommand>(
            admit,
            admit,
            new RetireNode { Name = admit.Name },
            new ForgetNode { Node = new NodeId(1 + dice.Below(4)) });
    }

    private SystemCommand OfLevel()
    {
        if (dice.OneIn(4))
        {
            return new RestartSystem { NumbersFrom = _machine.Applied + _machine.NumbersAhead + RestartedIndex };
        }

        return new RaiseLevel
        {
            Level = dice.Pick(FeatureLevel.Floor, FeatureLevel.Newest),
            NewestAdmission = dice.OneIn(8) ? new CommandNumber(1) : _machine.Nodes.NewestAdmission,
        };
    }
}
