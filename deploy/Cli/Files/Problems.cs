namespace TimeMachine.Cli.Files;

/// <summary>Prints the first errors of a file, and counts all.</summary>
internal sealed class Problems(Session session)
{
    public const string Stop = "stop";
    public const string Skip = "skip";
    public const int ShownMax = 20;
    private const int QuotedCharsMax = 80;

    public int Count { get; private set; }

    public static Option<string> OnErrorOption() => new Option<string>("--on-error")
    {
        Description = "stop: import nothing if a line has an error. skip: import the other lines",
    }.AcceptOnlyFromAmong(Stop, Skip);

    /// <summary>Shortens a text of the file for a message.</summary>
    public static string Short(string text) =>
        Output.Printable(text.Length <= QuotedCharsMax ? text : text[..QuotedCharsMax] + "...");

    public void Add(string message) =>
        session.Note(++Count <= ShownMax ? message : Count == ShownMax + 1 ? "Further errors are not shown." : null);

    /// <summary>Runs a step, and records its <see cref="FormatException"/>. The result is then null.</summary>
    public T? Try<T>(Func<T?> step)
        where T : class
    {
        try
        {
            return step();
        }
        catch (FormatException error)
        {
            Add(error.Message);
            return null;
        }
    }
}
