using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;

namespace TimeMachine.Clients.Tests.Registration;

public sealed class DefaultsTests
{
    private static readonly JobDefaults Defaults = new()
    {
        Retries = new(10, over: TimeSpan.FromHours(4)),
        Timeout = TimeSpan.FromHours(12),
        Route = RouteSpec.ForWorkers with { OnDead = "alerts", Mode = DeliveryMode.AtMostOnce },
    };

    [Fact]
    public async Task Each_type_gets_the_defaults_that_it_does_not_set_itself()
    {
        await using var app = await TestApplication.StartAsync(builder => builder.UseDefaults(Defaults)
            .AddJobType<JobNotification>(() => { }, new() { Name = "alerts" })
            .AddJobType<Plain>(() => { }, new() { Name = "plain" })
            .AddJobType<Own>(
                () => { }, new() { Name = "own", Retries = RetryPlan.None, Timeout = TimeSpan.FromHours(2) }));

        var plain = await RouteOfAsync(app, "plain");
        var own = await RouteOfAsync(app, "own");

        Assert.Equal((11, TimeSpan.FromHours(12), "alerts"), (plain.AttemptsMax, plain.Timeout, plain.OnDead));
        Assert.Equal((1, TimeSpan.FromHours(2), DeliveryMode.AtMostOnce), (own.AttemptsMax, own.Timeout, own.Mode));
        Assert.Null((await RouteOfAsync(app, "alerts")).OnDead);
    }

    [Fact]
    public async Task The_line_of_the_manual_sets_the_retries_and_the_limit()
    {
        await using var app = await TestApplication.StartAsync(timeMachine =>
        {
            timeMachine.UseDefaults(new() { Retries = new(10, over: TimeSpan.FromHours(4)), HandlersMax = 20 });
            timeMachine.AddJobType<Plain>(() => { }, new() { Name = "plain" });
        });

        Assert.Equal(11, (await RouteOfAsync(app, "plain")).AttemptsMax);
        Assert.Equal(20, app.Services.GetRequiredService<IOptions<TimeMachineOptions>>().Value.HandlersMax);
    }

    [Fact]
    public void The_retries_of_a_type_are_not_mixed_with_the_default_ones()
    {
        var route = Defaults.ApplyTo("own", RouteSpec.ForWorkers with { AttemptsMax = 3 });

        Assert.Equal(3, route.AttemptsMax);
        Assert.Equal((null, null, null), (route.BackoffInitial, route.BackoffMax, route.RetryFor));
    }

    [Fact]
    public void A_webhook_keeps_its_own_fields_and_gets_no_timeout_of_workers()
    {
        var own = new RouteSpec { WebhookUrl = "https://example.com/hook", Headers = [new("X-Key", "secret")] };

        var route = Defaults.ApplyTo("hook", own);

        Assert.Equal((own.WebhookUrl, null, null), (route.WebhookUrl, route.Type, route.Timeout));
        Assert.Equal(11, route.AttemptsMax);
        Assert.Equal(own.Headers, route.Headers);
    }

    [Fact]
    public void Each_option_of_a_worker_is_inherited_unless_it_is_set()
    {
        var defaults = new WorkerOptions
        {
            Slots = 4,
            Name = "all",
            Version = "1",
            StopWithin = TimeSpan.FromMinutes(1),
            Renewal = TimeSpan.FromSeconds(5),
            OnError = (_, _) => { },
            Logger = new LogLines(),
        };

        var inherited = new WorkerOptions().Over(defaults);
        var own = new WorkerOptions { Slots = 16, Version = null }.Over(defaults);

        Assert.All(typeof(WorkerOptions).GetProperties(), option =>
        {
            Assert.NotEqual(option.GetValue(new WorkerOptions()), option.GetValue(defaults));
            Assert.Equal(option.GetValue(defaults), option.GetValue(inherited));
        });
        Assert.Equal((16, null, "all"), (own.Slots, own.Version, own.Name));
    }

    [Fact]
    public void Defaults_that_a_type_would_miss_are_refused()
    {
        var builder = new ServiceCollection().AddTimeMachine().AddJobType<Plain>(() => { }, new() { Name = "plain" });

        var error = Assert.Throws<InvalidOperationException>(() => builder.UseDefaults(Defaults));

        Assert.Contains("'plain' would not get the defaults", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, 20)]
    [InlineData("5", 5)]
    public void The_configuration_overrides_the_limit_of_the_code(string? setting, int expected) =>
        Assert.Equal(expected, OptionsWith(setting).HandlersMax);

    [Fact]
    public void The_settings_of_an_instance_also_apply_beside_settings_from_code()
    {
        var configuration = new ConfigurationBuilder().AddInMemoryCollection(
            [new("TimeMachine:RunsJobs", "false"), new("TimeMachine:HandlersMax", "5")]).Build();
        var services = new ServiceCollection().AddSingleton<IConfiguration>(configuration);
        services.AddTimeMachine(options => options.Urls.Add("http://node"));

        using var provider = services.BuildServiceProvider();
        var options = provider.GetRequiredService<IOptions<TimeMachineOptions>>().Value;

        Assert.Equal((false, 5), (options.RunsJobs, options.HandlersMax));
    }

    [Theory]
    [InlineData("0", "set RunsJobs to false")]
    [InlineData("10001", "1 to 10,000")]
    [InlineData("many", "whole number")]
    public void An_invalid_limit_is_refused(string setting, string reason) => Assert.Contains(
        reason, Assert.ThrowsAny<Exception>(() => OptionsWith(setting)).Message, StringComparison.Ordinal);

    private static TimeMachineOptions OptionsWith(string? handlersMax)
    {
        var section = new ConfigurationBuilder()
            .AddInMemoryCollection([new("Urls", "http://node"), new("HandlersMax", handlersMax)]).Build();
        var services = new ServiceCollection();
        services.AddTimeMachine(section).UseDefaults(new() { HandlersMax = 20 });
        using var provider = services.BuildServiceProvider();
        return provider.GetRequiredService<IOptions<TimeMachineOptions>>().Value;
    }

    private static async Task<RouteSpec> RouteOfAsync(TestApplication app, string id) =>
        (await app.Cluster.Client.Routes().GetAsync(id))!.Spec;

    private sealed record Plain;

    private sealed record Own;
}
