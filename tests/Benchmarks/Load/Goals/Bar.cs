namespace TimeMachine.Benchmarks.Load.Goals;

/// <summary>The floors and goals for three nodes that share two cores with the benchmark.</summary>
internal static class Bar
{
    private const string Rate = "jobs/s";
    private const string IdleCpu = "CPU of all nodes, % of a core";
    private const string BesideHerd = "p99 during the herd, ms";

    private static readonly BarRow[] Rows =
    [
        new("client", "client", Rate, (1, 1.5), "bullmq"),
        new("client-512", "client-512", Rate, (1.5, 3), "bullmq-512"),
        new("rest", "create", Rate, (1.5, 2), "etcd"),
        new("cold", "cold", "ratio to warm creates", (0.6, 0.9)),
        new("workers", "workers-backlog", Rate, (1.5, 3), "bullmq-backlog"),
        new("webhooks", "webhooks-backlog", Rate, (11_000, 16_000)),
        new("steady", "steady", "p99, ms", (8, 4)),
        new("steady", "steady", "p99.9, ms", (25, 10)),
        new("steady", "steady", "CPU per job, us", (900, 600)),
        new("herd", "herd", BesideHerd, (50, 20)),
        new("schedules", "schedules-herd", BesideHerd, (50, 20)),
        new("idle", "idle", IdleCpu, (8, 5)),
        new("vnodes", "idle-1024", IdleCpu, (1.5, 1.1), "idle"),
        new("kill", "kill", "latest job, ms", (1_000, 600)) { TakesHighest = true },
        new("pg-boss", "client", Rate, null, "pg-boss"),
        new("pg-boss", "client-512", Rate, null, "pg-boss-512"),
        new("pg-boss", "workers-backlog", Rate, null, "pg-boss-backlog"),
    ];

    // The speed of a machine drifts, so each peer runs close to its counterpart. The workloads between two peers share
    // one cluster and one warm-up.
    private static readonly string[] Order =
    [
        "idle-1024", "idle", "etcd", "cold", "create", "client-512", "client", "bullmq", "bullmq-512", "pg-boss",
        "pg-boss-512", "steady", "herd", "schedules-herd", "webhooks-backlog", "workers-backlog", "bullmq-backlog",
        "pg-boss-backlog", "kill",
    ];

    /// <summary>Replaces <c>bar</c> and the names of its rows by their workloads, which then come first.</summary>
    public static List<string> Expand(IReadOnlyList<string> names)
    {
        var needed = Order.Where(workload => names.SelectMany(RowsOf).Any(row => row.Uses(workload))).ToList();
        return [.. needed, .. names.Where(name => !RowsOf(name).Any() && !needed.Contains(name))];
    }

    /// <summary>Returns the lines of a table with the rows whose workloads were all asked for.</summary>
    public static IEnumerable<string> ToTable(IReadOnlyList<WorkloadResult> results)
    {
        var names = results.Select(static result => result.Name).ToHashSet();
        List<string> lines =
        [
            .. from row in Rows
               where names.Contains(row.Workload) && names.Contains(row.Against ?? row.Workload)
               let judged = row.Judge(results)
               select Line(
                   row.Title, Text(judged.Value), Text(row.Limits?.Floor), Text(row.Limits?.Goal), judged.Verdict),
        ];
        var head = Line("Work", "Median", "Floor", "Goal", "Verdict");
        return lines.Count == 0 ? [] : [head, Line("---", "---:", "---:", "---:", "---"), .. lines, ""];
    }

    private static IEnumerable<BarRow> RowsOf(string name) =>
        Rows.Where(row => name == "bar" || name == $"bar-{row.Name}");

    private static string Text(double? value) => value is { } number ? LoadReport.Text(number) : "";

    private static string Line(string work, string value, string floor, string goal, string verdict) =>
        $"| {work,-54} | {value,7} | {floor,7} | {goal,7} | {verdict,-12} |";
}
