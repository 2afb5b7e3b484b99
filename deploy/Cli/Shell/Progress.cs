using Spectre.Console;

namespace TimeMachine.Cli.Shell;

/// <summary>Shows the progress of long work on the standard error: as a bar in a terminal, otherwise as a line every
/// three seconds.</summary>
internal static class Progress
{
    private static readonly TimeSpan LineEvery = TimeSpan.FromSeconds(3);

    /// <summary>Runs work, which reports each number of finished units from any thread.</summary>
    /// <param name="session">The running command.</param>
    /// <param name="units">What is counted, such as "jobs".</param>
    /// <param name="total">The number of units; null if it is not known.</param>
    /// <param name="work">The work.</param>
    public static Task ShowAsync(Session session, string units, long? total, Func<Action<long>, Task> work) =>
        session.Terminal.ShowsProgressBars
            ? ShowBarAsync(session, units, total, work)
            : ShowLinesAsync(session, units, total, work);

    private static Task ShowBarAsync(Session session, string units, long? total, Func<Action<long>, Task> work)
    {
        var console = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Out = new AnsiConsoleOutput(session.Terminal.Error),
            Interactive = InteractionSupport.Yes,
        });
        var columns = new ProgressColumn[] { new ProgressBarColumn(), new TaskDescriptionColumn() };
        return console.Progress().AutoClear(true).Columns(columns).StartAsync(context =>
        {
            var bar = context.AddTask(TextOf(0, total, units), maxValue: total ?? double.MaxValue)
                .IsIndeterminate(total is null);
            var done = 0L;
            return work(count =>
            {
                bar.Increment(count);
                bar.Description = TextOf(Interlocked.Add(ref done, count), total, units);
            });
        });
    }

    private static async Task ShowLinesAsync(Session session, string units, long? total, Func<Action<long>, Task> work)
    {
        var done = 0L;
        await using var timer = TimeProvider.System.CreateTimer(
            _ => session.Note("  " + TextOf(Interlocked.Read(ref done), total, units)), null, LineEvery, LineEvery);
        await work(count => Interlocked.Add(ref done, count));
    }

    private static string TextOf(long done, long? total, string units) =>
        total is null ? $"{done:N0} {units}" : $"{done:N0} of {total:N0} {units}";
}
