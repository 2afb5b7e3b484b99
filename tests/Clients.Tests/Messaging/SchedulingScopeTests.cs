using MassTransit;
using TimeMachine.MassTransit;

namespace TimeMachine.Clients.Tests.Messaging;

/// <summary>The middleware of scheduling comes from the scope of the consumed message.</summary>
public sealed class SchedulingScopeTests
{
    [Theory]
    [InlineData(false, "ada")]
    [InlineData(true, "nobody")]
    public async Task A_consumer_schedules_in_its_scope_and_a_redelivery_in_a_new_one(bool fails, string expected)
    {
        var seen = new TaskCompletionSource<Tenant>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var app = await TestApplication.StartAsync(timeMachine =>
        {
            var services = timeMachine.AddMessageScheduler(route: "shop").Services.AddSingleton(seen);
            services.AddScoped<Tenant>().AddScoped<ISchedulingMiddleware>(scope => scope.GetRequiredService<Tenant>());
            services.Configure<MassTransitHostOptions>(options => options.WaitUntilStarted = true);
            services.PostConfigure<UsageTelemetryOptions>(options => options.Enabled = false);
            services.AddMassTransit(bus =>
            {
                bus.AddConsumer<VisitConsumer>();
                bus.UsingInMemory((context, transport) =>
                {
                    transport.UseTimeMachineScheduler(context);
                    transport.UseScheduledRedelivery(retry => retry.Intervals(TimeSpan.FromDays(1)));
                    transport.ConfigureEndpoints(context);
                });
            });
        });

        await app.Services.GetRequiredService<IBus>().Publish(new Visit("ada", fails));

        var tenant = await seen.Task.WaitAsync(TimeSpan.FromMinutes(5));
        Assert.Equal(expected, tenant.Name);
        Assert.NotSame(app.Services.GetRequiredService<Tenant>(), tenant);
    }

    public sealed record Visit(string Tenant, bool Fails);

    public sealed class Tenant(TaskCompletionSource<Tenant> seen) : ISchedulingMiddleware
    {
        public string Name { get; set; } = "nobody";

        public JobSpec Prepare(JobSpec job, object data)
        {
            seen.TrySetResult(this);
            return job;
        }
    }

    public sealed class VisitConsumer(Tenant tenant) : IConsumer<Visit>
    {
        public Task Consume(ConsumeContext<Visit> context)
        {
            tenant.Name = context.Message.Tenant;
            return context.Message.Fails
                ? throw new InvalidOperationException("The visit has failed.")
                : context.ScheduleSend(TimeSpan.FromDays(1), context.Message);
        }
    }
}
