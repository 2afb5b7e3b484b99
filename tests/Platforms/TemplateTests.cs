using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using TimeMachine.Client;
using TimeMachine.Testing;

/// <summary>packages.sh copies this test into the template xunit, beside an application from the template webapi.
/// </summary>
public sealed class TemplateTests
{
    [Fact]
    public async Task The_application_runs_a_job_and_serves_its_own_document()
    {
        await using var timeMachine = await TimeMachineTestServer.StartAsync();
        await using var factory = new WebApplicationFactory<Program>();
        await using var application = factory.WithWebHostBuilder(host => host.ConfigureTestServices(services =>
        {
            services.AddTimeMachine(_ => { })
                .AddJob<Order>("orders", "work").AddHandler<Order, OrderHandler>().AddWorker("work");
            timeMachine.AddTo(services);
        }));
        using var http = application.CreateClient();
        await timeMachine.ConnectWorkersAsync(application.Services);

        var jobs = application.Services.GetRequiredService<IJobScheduler>();
        await jobs.ScheduleAsync(new Order(42), TimeSpan.FromHours(1), "a");
        await timeMachine.AdvanceAsync(TimeSpan.FromDays(1));

        Assert.Equal(WorkerOutcome.Done, Assert.Single(timeMachine.Deliveries).Outcome);
        Assert.Contains("/weatherforecast", await http.GetStringAsync("DOCUMENT_PATH"));

        // Libraries such as AutoMapper list the types of all loaded assemblies.
        var ours = AppDomain.CurrentDomain.GetAssemblies().Where(one => one.FullName!.StartsWith("TimeMachine."));
        Assert.All(ours, assembly => Assert.NotEmpty(assembly.GetTypes()));
    }

    public sealed record Order(int Number);

    public sealed class OrderHandler : JobHandler<Order>
    {
        public override Task<JobOutcome> HandleAsync(
            Order job, AttemptContext context, CancellationToken cancellationToken) =>
            Task.FromResult(job.Number == 42 ? JobOutcome.Done : JobOutcome.Never);
    }
}
