namespace TimeMachine.BenchmarkApplication;

/// <summary>Numbered jobs that are due at a steady rate. The handler of each waits for <c>WorkMs</c>.</summary>
internal sealed record JobSeries(long First, int Count, long FirstDueMs, long GapMs, long WorkMs)
{
    /// <summary>Stands for the number in a job whose rows are copied.</summary>
    public const string Placeholder = "NUMBER";

    public string TemplateText => Handler.TextOf(Placeholder, WorkMs);

    public string TextAt(int index) => Handler.TextOf($"{First + index}", WorkMs);

    public DateTimeOffset DueAt(int index) => DateTimeOffset.FromUnixTimeMilliseconds(FirstDueMs + (index * GapMs));
}
