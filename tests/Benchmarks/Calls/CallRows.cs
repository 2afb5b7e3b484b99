namespace TimeMachine.Benchmarks.Calls;

/// <summary>The rows of the benchmark <c>calls</c>. Each is compared with Quartz.NET, or with our own fastest way.
/// </summary>
internal static class CallRows
{
    private const int Many = 32;
    private const int LargeBytes = 50_000;

    private static readonly CallRow ScheduleOne = Net("schedule", 20_000).BesideQuartz(20_000);
    private static readonly CallRow Schedule = Concurrent("schedule", 100_000).BesideQuartz(20_000);
    private static readonly CallRow Get = Net("get", 20_000).BesideQuartz(20_000);
    private static readonly CallRow Cancel = Concurrent("cancel", 30_000).BesideQuartz(5_000);
    private static readonly CallRow Batch = Net("batch", 60_000).BesideQuartz(20_000);
    private static readonly CallRow Backlog = Net("backlog", 20_000).BesideQuartz(3_000);
    private static readonly CallRow ToHandler = Net("to-handler", 5_000).BesideQuartz(5_000);
    private static readonly CallRow CancelAll = Net("cancel-all", 4_000).Beside(Quartz("cancel-all", 4_000), 0.4, 2);
    private static readonly CallRow Lane = Net("backlog-lane", 4_000).Beside(Quartz("backlog-lane", 300), 3, 10);
    private static readonly CallRow Relay = Net("outbox-relay", 10_000).Beside(Schedule, 0.25, 1);
    private static readonly CallRow Import = new CallRow("tm", "import", 50_000).Beside(Batch);

    public static IReadOnlyList<CallRow> All { get; } =
    [
        Lane,
        Net("backlog-concurrency-4", 6_000).Beside(Net("backlog-4-slots", 6_000), 0.5, 1),
        Relay,
        Net("outbox-relay-100-lanes", 10_000).Beside(Schedule, 0.1, 1),
        Net("outbox-to-handler", 5_000).Beside(ToHandler, 0.2, 0.5),
        CancelAll,
        Net("cancel-all-beside-schedules", 4_000).Beside(CancelAll, 0.7, 1),
        Net("batch-lane", 60_000).Beside(Batch, 0.3, 0.8),
        Concurrent("enqueue", 100_000).Beside(Schedule, 0.7, 1),
        Concurrent("repeat", 100_000).Beside(Schedule, 0.4, 1),
        new CallRow("tm", "import-replace", 50_000).Beside(Import, 0.4, 0.8),
        new CallRow("tm", "work", 200).Beside(new CallRow("shell", "work", 200), 0.85, 1),

        ScheduleOne,
        Schedule,
        (Concurrent("schedule", 2_000) with { Bytes = LargeBytes }).BesideQuartz(2_000),
        Net("enqueue", 20_000).Beside(ScheduleOne),
        Net("repeat", 20_000).BesideQuartz(20_000),
        Concurrent("set", 30_000).BesideQuartz(5_000),
        Concurrent("debounce", 30_000).Beside(Schedule),
        Concurrent("move", 30_000).BesideQuartz(5_000),
        Cancel,
        Get,
        Concurrent("get", 30_000).BesideQuartz(20_000),
        Batch,
        Net("first-page", 5_000).BesideQuartz(5_000),
        Net("search", 4_000).BesideQuartz(4_000),
        Net("count", 20_000).BesideQuartz(20_000),
        Backlog,
        (Net("backlog", 1_000) with { Bytes = LargeBytes }).BesideQuartz(1_000),
        Net("backlog-256-slots", 30_000).Beside(Backlog),
        Net("backlog-exclusive", 2_000).Beside(Net("backlog-1-slot", 2_000)),
        ToHandler,
        Net("outbox-save", 5_000).Beside(ScheduleOne),
        Import,
        new CallRow("tm", "get", 100).Beside(new CallRow("tm", "version", 100)),
        .. new[] { ScheduleOne, Schedule, Backlog }.Select(static row => row.In("orleans")),
        .. from program in (string[])["typescript", "python"]
           from row in new[] { ScheduleOne, Schedule, Get, Cancel, Batch, Backlog, CancelAll }
           select row.In(program),
        .. new[] { ScheduleOne, Schedule, Get, Batch, Backlog, Lane, CancelAll, Relay }
            .Select(static row => row.Beside(row) with { Nodes = 3 }),
    ];

    /// <summary>Returns the rows of each selector: <c>required</c>, <c>others</c>, or a part of their names.</summary>
    public static List<CallRow> Select(IReadOnlyList<string> selectors) =>
        [.. All.Where(row => selectors.Any(selector => Matches(selector, row.Name, row.Limits is not null)))];

    public static bool Matches(string selector, string name, bool isRequired) =>
        selector == (isRequired ? "required" : "others") || name.Contains(selector, StringComparison.Ordinal);

    private static CallRow Net(string operation, int count) => new("dotnet", operation, count);

    private static CallRow Concurrent(string operation, int count) => Net(operation, count) with { Callers = Many };

    private static CallRow Quartz(string operation, int count) => new("quartz", operation, count);
}
