using System.Text.Json.Nodes;

namespace TimeMachine.Clients.Tests.Deployments;

/// <summary>Deploys random versions, with crashes, overlaps and an operator's changes between them. The oracle is the
/// same code in a new database, to which the operator's remaining changes are applied.</summary>
public sealed class RandomDeploymentTests : DeploymentTestBase
{
    private const int StepCount = 10;

    /// <summary>No code has these values, so it is clear who has set them.</summary>
    private static readonly (string Kind, string Field, string Json)[] Edits =
    [
        ("route", "concurrency", "77"), ("route", "attempts_max", "77"), ("route", "rate_per_s", "77"),
        ("route", "paused", "true"), ("schedule", "keep_last", "77"), ("schedule", "jitter_ms", "77"),
        ("schedule", "time_zone", "\"Europe/Berlin\""), ("schedule", "state", "\"paused\""),
    ];

    /// <summary>These fields of a response depend on the history.</summary>
    private static readonly string[] History =
    [
        "db", "version", "created_at", "next", "created_count", "skipped_count", "skipped", "open_jobs", "filled",
        "finished_jobs", "last_success_at", "delay_ms", "waiting_for", "description", "warning",
    ];

    private readonly HashSet<(string Name, string Kind, string Field, string Json)> _changes = [];
    private readonly List<(string Name, string Id)> _jobs = [];

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 8)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task The_last_code_and_the_operator_decide_everything(int seed)
    {
        var random = new Random(seed);
        var versions = new List<RandomCode>();
        await Routes.PutAsync("of-the-operator", RouteSpec.ForWorkers);

        for (var step = 0; step < StepCount; step++)
        {
            var isRollback = versions.Count > 0 && random.Next(4) == 0;
            var code = isRollback ? versions[random.Next(versions.Count)] : new RandomCode(random);
            versions.Add(code);
            await DeployAmidTroubleAsync(code, random);

            await CompareWithNewDatabaseAsync(code, $"new-{step}");
            await CheckThatRemovedSchedulesRestAsync(code);
            await ActAsOperatorAsync(random);
        }

        foreach (var (name, id) in _jobs)
        {
            Assert.Equal(JobState.Scheduled, (await Cluster.Client.Jobs(name).GetAsync(id))?.State);
            Assert.NotNull(await Routes.GetAsync(name));
        }
    }

    private static string PathOf(string database, string kind, string name) =>
        kind == "route" ? $"/route/{database}/{name}" : $"/schedule/{database}/{name}/{name}";

    private async Task DeployAmidTroubleAsync(RandomCode code, Random random)
    {
        var other = new RandomCode(random);
        var trouble = random.Next(5);
        var earlier = trouble == 0 ? await StartAsync(other.Register, "shop") : null;
        if (trouble == 1)
        {
            await Build(other.Register, options => options.Application = "shop").CrashAsync(random.Next(1, 3));
        }

        var survivor = await StartAsync(code.Register, "shop");
        var later = trouble == 2 ? await StartAsync(other.Register, "shop") : null;
        await survivor.RunRoundAsync();
        await ((earlier ?? later)?.StopAsync() ?? Task.CompletedTask);
        await survivor.RunRoundAsync(Deployment.Silence);
        await survivor.StopAsync();

        Assert.Empty(WarningsOf(survivor));
        _changes.RemoveWhere(change => code.NamesField(change.Kind, change.Name, change.Field));
        foreach (var change in _changes.Where(one => trouble < 3 && other.NamesField(one.Kind, one.Name, one.Field))
            .ToList())
        {
            // The other code has overwritten the change, unless it has crashed first.
            if (trouble != 1 || !await IsRememberedAsync(change.Name, change.Kind, change.Field, change.Json))
            {
                _changes.Remove(change);
            }
        }
    }

    private async Task<bool> IsRememberedAsync(string name, string kind, string field, string json)
    {
        if (await ReadAsync(PathOf("default", kind, name)) is { } stored)
        {
            return stored[field]?.ToJsonString() == json;
        }

        var record = JsonNode.Parse((await Cluster.Client.Schedules(Records).GetAsync("shop"))!.Meta);
        return (string?)record!["entries"]![$"/{name}/{name}"]?["kept"]?[field] == json;
    }

    private async Task CompareWithNewDatabaseAsync(RandomCode code, string database)
    {
        await (await Build(code.Register, options => options.Database = database).StartAsync()).StopAsync();
        var routes = RandomCode.Names.Where(code.HasRoute).Select(name => (Kind: "route", Name: name));
        var schedules = RandomCode.Names.Where(code.HasSchedule).Select(name => (Kind: "schedule", Name: name));
        foreach (var (kind, name) in schedules.Concat(routes))
        {
            foreach (var change in _changes.Where(change => change.Kind == kind && change.Name == name))
            {
                await EditAsync(PathOf(database, kind, name), change.Field, change.Json);
            }

            var expected = await ReadAsync(PathOf(database, kind, name));
            var actual = await ReadAsync(PathOf("default", kind, name));
            Assert.True(JsonNode.DeepEquals(expected, actual), $"{database}: expected {expected}, but found {actual}");
        }

        foreach (var (_, name) in schedules)
        {
            await Cluster.Client.Schedules(name, database).DeleteAsync(name);
        }
    }

    private async Task CheckThatRemovedSchedulesRestAsync(RandomCode code)
    {
        var removed = RandomCode.Names.Where(name => !code.HasSchedule(name)).ToList();
        var before = await ListJobsAsync();

        await Cluster.AdvanceAsync(TimeSpan.FromHours(1));

        Assert.Empty((await ListJobsAsync()).Except(before));
        foreach (var name in removed)
        {
            Assert.NotEqual(ScheduleState.Active, (await Cluster.Client.Schedules(name).GetAsync(name))?.State);
        }

        ValueTask<List<string>> ListJobsAsync() => removed.ToAsyncEnumerable()
            .SelectMany(name => Cluster.Client.Jobs(name).ListAsync()).Select(job => job.Id).ToListAsync();
    }

    private async Task ActAsOperatorAsync(Random random)
    {
        var name = RandomCode.Names[random.Next(RandomCode.Names.Length)];
        foreach (var (kind, field, json) in random.GetItems(Edits, 2))
        {
            if (await ReadAsync(PathOf("default", kind, name)) is not null)
            {
                await EditAsync(PathOf("default", kind, name), field, json);
                _changes.Add((name, kind, field, json));
            }
        }

        if (await Routes.GetAsync(name) is not null)
        {
            var job = new JobSpec { Id = $"{_jobs.Count}", Route = name, Meta = "{}", Delay = TimeSpan.FromDays(9) };
            _jobs.Add((name, (await Cluster.Client.Jobs(name).CreateAsync(job)).Id));
        }
    }

    private Task<RestResponse> EditAsync(string path, string field, string json) => Cluster.Client.SendAsync(
        field == "state"
            ? new(HttpMethod.Post, path + "/pause")
            : new(HttpMethod.Patch, path, $"{{\"{field}\":{json}}}"));

    private async Task<JsonObject?> ReadAsync(string path)
    {
        try
        {
            var stored = JsonNode.Parse((await Cluster.Client.SendAsync(new(HttpMethod.Get, path))).Body)!.AsObject();
            Array.ForEach(History, field => stored.Remove(field));
            return stored;
        }
        catch (TimeMachineException refusal) when (refusal.Error.Status == 404)
        {
            return null;
        }
    }
}
