using System.Globalization;
using System.Text.Json;
using TimeMachine.Benchmarks.Load.Goals;

namespace TimeMachine.Benchmarks.Load;

/// <summary>The results of a benchmark, with everything that is needed to repeat it.</summary>
internal sealed record LoadReport(RunFacts Run, LoadOptions Options, IReadOnlyList<WorkloadResult> Workloads)
{
    private static readonly JsonSerializerOptions Json = new()
    {
        WriteIndented = true,
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
    };

    /// <summary>Returns the results in Markdown.</summary>
    public string ToTable()
    {
        var cluster = Options.Cluster.Count > 0
            ? string.Join(", ", Options.Cluster)
            : $"{Options.Nodes} nodes of {Options.Silo ?? "the same build"} on the same machine, with a key";
        string[] lines =
        [
            $"Benchmark of commit {Run.Commit}, {Run.Date:O}. Machine: {Run.Machine}.",
            $"Cluster: {cluster}. Rounds: {Options.Rounds}. Seconds per measurement: {Options.Seconds}.",
            .. Run.Variables.Select(static name => $"The variable {name} was set."),
            "",
            Row("Workload", "Figure", "Median", "Lowest", "Highest"),
            Row("---", "---", "---:", "---:", "---:"),
            .. Workloads.SelectMany(static result => result.Figures.Select((figure, i) => Row(
                i == 0 ? result.Name : "",
                figure.Name,
                Text(figure.Median),
                Text(figure.Values.Min()),
                Text(figure.Values.Max())))),
            "",
            .. Bar.ToTable(Workloads),
            .. Workloads.SelectMany(static result => result.Notes.Select(text => $"Note: {result.Name}: {text}")),
            .. Workloads.SelectMany(static result => result.Problems.Select(text => $"FAILED: {result.Name}: {text}")),
        ];
        return string.Join('\n', lines);
    }

    /// <summary>Writes the table, the JSON and the plots to the output directory.</summary>
    public void Save()
    {
        var directory = Directory.CreateDirectory(Options.OutputDirectory).FullName;
        File.WriteAllText(Path.Combine(directory, "results.md"), ToTable());
        File.WriteAllText(Path.Combine(directory, "results.json"), JsonSerializer.Serialize(this, Json) + "\n");
        var timed = Workloads.Where(static result => result.Times.Count > 0).ToLookup(IsOfTriggers);
        PercentilePlot.Of("Latency of requests", timed[false]).Save(Path.Combine(directory, "latency.svg"));
        PercentilePlot.Of("Lateness of webhooks", timed[true]).Save(Path.Combine(directory, "lateness.svg"));
    }

    private static bool IsOfTriggers(WorkloadResult result) =>
        result.Name is "herd" or "steady" or "size"
        || result.Name.StartsWith(Workload.TriggersPrefix, StringComparison.Ordinal)
        || result.Name.StartsWith("schedules-", StringComparison.Ordinal);

    public static string Row(string workload, string figure, string median, string lowest, string highest) =>
        $"| {workload,-16} | {figure,-32} | {median,9} | {lowest,9} | {highest,9} |";

    public static string Text(double value) =>
        value.ToString(value >= 100 ? "N0" : "G3", CultureInfo.InvariantCulture);
}
