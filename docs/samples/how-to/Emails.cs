using TimeMachine.Client;

namespace Shop;

public record Email(string To, string Text);

public interface IMailer
{
    public Task SendAsync(string to, string text, CancellationToken token);
}

/// <summary>A job type with the default retries of Hangfire.</summary>
public static class Emails
{
    public static void AddTo(TimeMachineBuilder timeMachine)
    {
        timeMachine.AddJobType<Email>(
            (Email job, IMailer mailer, CancellationToken token) => mailer.SendAsync(job.To, job.Text, token),
            new() { Retries = new(10, over: TimeSpan.FromHours(4.5)) });
    }
}
