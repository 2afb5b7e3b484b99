namespace TimeMachine.Clients.Tests.Manual;

/// <summary>Jobs do what "Failures and retries" says.</summary>
public sealed class FailurePageTests
{
    private readonly Mailer _mailer = new();

    [Fact]
    public async Task A_run_keeps_the_count_of_failures_and_a_redrive_resets_it()
    {
        await using var app = await TestApplication.StartAsync(AddEmails);
        await app.Jobs.ScheduleAsync(new Email("ada@example.com"), TimeSpan.Zero, "a");
        await app.Cluster.AdvanceAsync(TimeSpan.FromSeconds(1));

        await app.Jobs.RunAsync<Email>("a");
        await app.Cluster.AdvanceAsync(TimeSpan.FromDays(1));
        var afterRun = await app.Jobs.GetAsync<Email>("a");
        await app.Jobs.RedriveAsync<Email>("a");
        await app.Cluster.AdvanceAsync(TimeSpan.FromDays(1));
        var afterRedrive = await app.Jobs.GetAsync<Email>("a");

        Assert.Equal(11, afterRun!.Details.AttemptCount);
        Assert.Equal(22, afterRedrive!.Details.AttemptCount);
    }

    [Fact]
    public async Task A_handler_gives_up_at_the_first_attempt()
    {
        await using var app = await TestApplication.StartAsync(timeMachine =>
        {
            timeMachine.Services.AddSingleton(_mailer);
            timeMachine.AddJobType(async (Email job, Mailer mailer) =>
            {
                if (!job.To.Contains('@'))
                {
                    return JobOutcome.Never.Because("not an email address");
                }

                await mailer.SendAsync(job.To);
                return JobOutcome.Done;
            });
        });

        await app.Jobs.ScheduleAsync(new Email("ada"), TimeSpan.Zero, "a");
        await app.Cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        var job = (await app.Jobs.GetAsync<Email>("a"))!.Details;
        Assert.Equal(JobState.Dead, job.State);
        Assert.Equal("not an email address", Assert.Single(job.Attempts!).Message);
    }

    private void AddEmails(TimeMachineBuilder timeMachine)
    {
        timeMachine.Services.AddSingleton(_mailer);
        timeMachine.AddJobType<Email>(
            (Email job, Mailer mailer) => mailer.SendAsync(job.To),
            new() { Retries = new(10, over: TimeSpan.FromHours(4)) });
    }
}
