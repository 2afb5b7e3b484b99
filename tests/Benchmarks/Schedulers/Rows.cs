using TimeMachine.Benchmarks.Load;

namespace TimeMachine.Benchmarks.Schedulers;

/// <summary>The names of the figures that both the table and the picture show, and the text of their values.</summary>
internal static class Rows
{
    public const string Creates = "creates a second";
    public const string ApplicationKill = "a worker is killed: its job starts again after, ms";
    public const string StoreKill = "the store is killed: worst lateness, ms";

    public static string At(int perSecond, string figure) => $"{perSecond:N0} jobs a second: {figure}";

    public static string Lateness(int perSecond, int percentile) => At(perSecond, $"p{percentile} lateness, ms");

    public static string Early(int perSecond) => At(perSecond, "early jobs, %");

    public static string Started(int perSecond) => At(perSecond, "started a second");

    public static string Cpu(int perSecond) => At(perSecond, "CPU, % of a core");

    public static string Memory(int perSecond) => At(perSecond, "memory, MiB");

    public static string TextOf(double value) => value switch
    {
        double.NaN => "not measured",
        double.PositiveInfinity => "fell behind",
        < 0 => $"{LoadReport.Text(-value)} early",
        _ => LoadReport.Text(value),
    };
}
