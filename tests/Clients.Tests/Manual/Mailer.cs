namespace TimeMachine.Clients.Tests.Manual;

internal sealed class Mailer
{
    public bool IsFull { get; set; } = true;

    public Task SendAsync(string to) =>
        IsFull ? throw new IOException($"The mailbox of {to} is full") : Task.CompletedTask;
}
