using System.Collections.Concurrent;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using TimeMachine.Clients.Tests.Client;

namespace TimeMachine.Clients.Tests.Deployments;

/// <summary>Two applications in one database have a job type with the name <c>send-email</c>.</summary>
public sealed class TypeNameTests : DeploymentTestBase
{
    private const string Name = "send-email";

    [Theory]
    [InlineData(null, null)]
    [InlineData(Name, null)]
    [InlineData(null, Name)]
    public async Task The_second_does_not_start_and_changes_nothing(string? shopName, string? clinicName)
    {
        await DeployAsync(Handles<Shop.SendEmail>(shopName, attemptsMax: 3), "shop");

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(
            () => DeployAsync(Handles<Clinic.SendEmail>(clinicName, attemptsMax: 7), "clinic"));

        Assert.Matches("'shop' handles its jobs as .*Shop.SendEmail.*Name.*Database", failure.Message);
        Assert.Equal(3, (await Routes.GetAsync(Name))!.Spec.AttemptsMax);
        Assert.Empty(await DeployAsync(Handles<Shop.SendEmail>(shopName, attemptsMax: 3), "shop"));
    }

    [Fact]
    public async Task The_second_takes_no_job_if_it_has_started_while_the_cluster_was_down()
    {
        await DeployAsync(Handles<Shop.SendEmail>(null), "shop");
        var clinic = Build(builder => builder.AddJobType((Clinic.SendEmail job) => { }), one => one.Application = "c");
        var paths = new ConcurrentQueue<string>();
        clinic.Network.Before = request =>
        {
            paths.Enqueue(request.RequestUri!.AbsolutePath);
            return FaultyNetwork.BreakAsync();
        };

        var start = clinic.App.StartAsync();
        await clinic.RunUntilAsync(() => Task.FromResult(start.IsCompleted));
        var countAtStart = paths.Count;
        await clinic.RunUntilAsync(() => Task.FromResult(paths.Count >= countAtStart + 5));

        var health = await ActivatorUtilities.CreateInstance<WorkerHealthCheck>(clinic.App.Services)
            .CheckHealthAsync(new());
        Assert.Equal(["/application/default/c"], paths.Distinct());
        Assert.Equal(HealthStatus.Unhealthy, health.Status);
    }

    [Fact]
    public async Task Both_start_if_both_have_chosen_the_name_or_have_the_same_class()
    {
        await DeployAsync(Handles<Shop.SendEmail>(Name), "shop");

        Assert.Empty(await DeployAsync(Handles<Clinic.SendEmail>(Name), "clinic"));
        Assert.Empty(await DeployAsync(Code(), "mail"));
        Assert.Empty(await DeployAsync(Code(), "reports"));
    }

    [Fact]
    public async Task The_name_is_free_once_the_first_has_removed_its_type()
    {
        await DeployAsync(Handles<Shop.SendEmail>(null), "shop");
        await DeployAsync(Code(), "shop");

        Assert.Empty(await DeployAsync(Handles<Clinic.SendEmail>(null), "clinic"));
    }

    [Fact]
    public async Task One_application_may_move_its_class()
    {
        await DeployAsync(Handles<Shop.SendEmail>(null), "shop");

        Assert.Empty(await DeployAsync(Handles<Clinic.SendEmail>(null), "shop"));
    }

    [Fact]
    public async Task Two_that_start_at_once_do_not_both_run()
    {
        Task[] starts =
        [
            Task.Run(() => StartAsync(Handles<Shop.SendEmail>(null), "shop")),
            Task.Run(() => StartAsync(Handles<Clinic.SendEmail>(null), "clinic")),
        ];

        await Assert.ThrowsAsync<InvalidOperationException>(() => Task.WhenAll(starts));
    }

    private static Action<TimeMachineBuilder> Handles<T>(string? name, int? attemptsMax = null) =>
        builder => builder.AddJobType<T>(
            () => { }, new() { Name = name, Route = Hook with { AttemptsMax = attemptsMax } });
}
