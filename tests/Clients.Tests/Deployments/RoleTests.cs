namespace TimeMachine.Clients.Tests.Deployments;

/// <summary>Roles of one build, or several programs, have the same default name.</summary>
public sealed class RoleTests : DeploymentTestBase
{
    private static readonly Action<TimeMachineBuilder> Billing = Code(Daily, Hook with { AttemptsMax = 1 });

    private static readonly Dictionary<string, Action<TimeMachineBuilder>> Others = new()
    {
        ["nothing"] = _ => { },
        ["another route"] = RouteOf("mail"),
        ["the type without its schedule"] = Code(),
    };

    public static TheoryData<string> OtherRoles => [.. Others.Keys];

    [Theory]
    [MemberData(nameof(OtherRoles))]
    public async Task A_role_that_starts_while_another_is_down_keeps_its_schedule(string role)
    {
        await RunRoleAsync(Billing, "1");

        var warnings = await RunRoleAsync(Others[role], "1");

        await AssertKeptAsync(warnings);
    }

    [Theory]
    [MemberData(nameof(OtherRoles))]
    public async Task So_does_its_next_build_even_if_it_had_started_first(string role)
    {
        await Routes.PutAsync("of-the-operator", Hook);
        await RunRoleAsync(RouteOf("first") + Others[role], "1");
        await RunRoleAsync(RouteOf("first") + Billing, "1");

        var warnings = await RunRoleAsync(RouteOf("first") + Others[role], "2");

        await AssertKeptAsync(warnings);
    }

    [Theory]
    [MemberData(nameof(OtherRoles))]
    public async Task A_running_role_keeps_the_schedule_of_one_that_stops(string role)
    {
        var other = await Build(Others[role]).OfBuild("1").StartAsync();
        await RunRoleAsync(Billing, "1");

        await other.RunRoundAsync();

        await AssertKeptAsync(WarningsOf(other));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_program_with_nothing_in_common_keeps_the_schedule(bool areExclusive)
    {
        var locks = areExclusive ? RouteOf(ClusterLock.Home) : null;
        await RunRoleAsync(Billing + locks, "billing");

        var warnings = await RunRoleAsync(RouteOf("mail") + locks, "mail");

        await AssertKeptAsync(warnings);
    }

    [Fact]
    public async Task A_role_keeps_a_schedule_that_only_the_next_build_of_another_has()
    {
        await RunRoleAsync(RouteOf("audit") + Code(), "1");
        await RunRoleAsync(RouteOf("audit"), "1");
        await RunRoleAsync(RouteOf("audit") + Billing, "2");

        await AssertKeptAsync(await RunRoleAsync(RouteOf("audit"), "1"));
    }

    [Fact]
    public async Task So_does_a_role_that_has_the_schedules_type()
    {
        await RunRoleAsync(Code(), "1");
        await RunRoleAsync(Billing, "1");
        await RunRoleAsync(Billing + (builder => builder.AddSchedule(new Report(), Daily, "further")), "2");

        await RunRoleAsync(Code(), "1");

        Assert.NotNull(await Schedules.GetAsync("further"));
    }

    [Fact]
    public async Task Roles_whose_schedules_differ_in_their_lane_have_one_each()
    {
        foreach (var region in (string[])["eu", "us"])
        {
            JobTypeOptions<Report> options = new() { Route = Hook, Lane = _ => region, Schedule = new(new(), Daily) };
            await RunRoleAsync(builder => builder.AddJobType(() => { }, options), "1");
        }

        Assert.Equal(["eu", "us"], await Schedules.ListAsync().Select(one => one.Id).Order().ToListAsync());
    }

    [Fact]
    public async Task The_instances_of_a_new_build_are_not_roles()
    {
        var old = await Build(Billing).OfBuild("1").StartAsync();
        var first = await Build(Code()).OfBuild("2").StartAsync();
        await Build(Code()).OfBuild("2").StartAsync();

        await old.StopAsync();
        await first.RunRoundAsync();

        Assert.Null(await ScheduleAsync());
    }

    [Fact]
    public async Task A_chosen_name_says_that_there_are_no_roles()
    {
        await RunRoleAsync(Billing, "1");
        await RunRoleAsync(Code(), "1");

        await Build(Code(), options => options.Application = "shop").OfBuild("1").StartAsync();

        Assert.Null(await ScheduleAsync());
        Assert.Equal(1_000, (await RouteAsync()).AttemptsMax);
    }

    [Fact]
    public async Task Nothing_is_removed_under_a_name_that_the_record_marks_as_shared()
    {
        await DeployAsync(Billing);
        var records = Cluster.Client.Schedules(Records);
        var meta = (await records.GetAsync("shop"))!.Meta.Replace("\"is_shared\":false", "\"is_shared\":true");
        await records.PatchAsync("shop", new SchedulePatch { Meta = meta });

        await AssertKeptAsync(await DeployAsync(Code()));
    }

    private static Action<TimeMachineBuilder> RouteOf(string id) =>
        builder => builder.AddRoute(id, RouteSpec.ForWorkers);

    private async Task<List<string>> RunRoleAsync(Action<TimeMachineBuilder> code, string build)
    {
        var role = await Build(code).OfBuild(build).StartAsync();
        await role.StopAsync();
        return WarningsOf(role);
    }

    private async Task AssertKeptAsync(List<string> warnings)
    {
        Assert.Equal(ScheduleState.Active, (await ScheduleAsync())?.State);
        Assert.Equal(1, (await RouteAsync()).AttemptsMax);
        Assert.Contains("TimeMachine:Application", Assert.Single(warnings));
    }
}
