using System.Collections.Concurrent;

namespace TimeMachine.Clients.Tests.Reminders;

/// <summary>The ticks that have reached the grains of one service.</summary>
public sealed class Ticks : ConcurrentQueue<(string Text, TickStatus Status)>
{
    /// <summary>Runs inside each tick.</summary>
    public Func<Task> During { get; set; } = static () => Task.CompletedTask;

    public IEnumerable<string> Texts => this.Select(static tick => tick.Text);
}
