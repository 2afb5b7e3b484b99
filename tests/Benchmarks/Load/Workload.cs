using System.Globalization;
using TimeMachine.Benchmarks.Load.Workloads;
using TimeMachine.Chaos;

namespace TimeMachine.Benchmarks.Load;

/// <summary>A kind of load.</summary>
/// <param name="Name">Its name on the command line.</param>
/// <param name="RunAsync">Measures one round.</param>
internal sealed record Workload(string Name, Func<Target, WorkloadResult, Task> RunAsync)
{
    public const string Idle = "idle";
    public const string TriggersPrefix = "triggers-";

    private static readonly Workload[] Named =
    [
        new(Idle, CreateWorkloads.IdleAsync) { NeedsWarmUp = false },
        new("idle-1024", CreateWorkloads.IdleAsync)
        {
            NeedsWarmUp = false,
            NewCluster = static nodes => nodes with { VNodes = 1_024 },
            EndsCluster = true,
        },
        new("cold", CreateWorkloads.ColdAsync)
        {
            NeedsWarmUp = false,
            NewCluster = static nodes => nodes with { WaitsForLeaders = false },
        },
        new("first-jobs", TriggerWorkloads.FirstAsync) { NeedsWarmUp = false, NewCluster = static nodes => nodes },
        new("size", SizeWorkload.RunAsync) { NewCluster = SizeWorkload.OneNode, EndsCluster = true },
        new("steady", SteadyWorkload.RunAsync),
        new("week", static (target, result) => new WeekWorkload(target).RunAsync(result)) { NeedsWarmUp = false },
        new("webhooks-backlog", TriggerWorkloads.BacklogAsync),
        new("create-one", CreateWorkloads.OneClientAsync),
        new("create", CreateWorkloads.ManyClientsAsync),
        new("create-open", CreateWorkloads.OpenAsync),
        new("client", static (target, result) => CreateWorkloads.ClientAsync(target, result, 64)),
        new("client-512", static (target, result) => CreateWorkloads.ClientAsync(target, result, 512)),
        new("orleans", CreateWorkloads.OrleansAsync) { NeedsOwnCluster = true },
        new("bulk", CreateWorkloads.BulkAsync),
        new("bulk-tags", CreateWorkloads.TaggedAsync),
        new("search", SearchWorkloads.RunAsync),
        new("overload", CreateWorkloads.OverloadAsync),
        new("pending", CreateWorkloads.PendingAsync),
        new("peak", TriggerWorkloads.PeakAsync),
        new("herd", TriggerWorkloads.HerdAsync),
        new("kill", TriggerWorkloads.KillAsync) { NeedsOwnCluster = true },
        new("lanes-backlog", LaneWorkloads.BacklogAsync),
        new("lanes-herd", LaneWorkloads.HerdAsync) { NewCluster = static nodes => nodes, EndsCluster = true },
        new(FailingLanesWorkload.Name, FailingLanesWorkload.RunAsync),
        new("lanes-keys", LaneWorkloads.KeysAsync)
        {
            NeedsWarmUp = false,
            NewCluster = LaneWorkloads.SmallNode,
            EndsCluster = true,
        },
        new("workers", WorkerWorkloads.SteadyAsync),
        new("workers-backlog", WorkerWorkloads.BacklogAsync),
        new("workers-empty", WorkerWorkloads.EmptyBacklogAsync),
        new("schedules-second", ScheduleWorkloads.EverySecondAsync),
        new("schedules-minute", ScheduleWorkloads.SameMinuteAsync),
        new("schedules-herd", ScheduleWorkloads.HerdAsync),
        new("schedules-stored", ScheduleWorkloads.StoredAsync),
    ];

    public static IReadOnlyList<string> DefaultNames { get; } =
    [
        Idle, "create-one", "create", "create-open", "orleans", "triggers-1000", "triggers-5000", "triggers-10000",
        "bulk",
    ];

    /// <summary>Whether it needs more of the nodes than their REST addresses.</summary>
    public bool NeedsOwnCluster { get => field || NewCluster is not null; init; }

    public bool NeedsWarmUp { get; init; } = true;

    /// <summary>Returns the options of the new cluster that it needs; null if the present cluster will do.</summary>
    public Func<ChaosOptions, ChaosOptions>? NewCluster { get; init; }

    /// <summary>Whether its cluster is unfit for the following workloads.</summary>
    public bool EndsCluster { get; init; }

    /// <summary>Returns the workload with a name; null if there is none.</summary>
    public static Workload? Find(string name) => name.StartsWith(TriggersPrefix, StringComparison.Ordinal)
        && int.TryParse(name[TriggersPrefix.Length..], NumberStyles.None, CultureInfo.InvariantCulture, out var rate)
        && rate is >= 1 and <= 1_000_000
            ? new Workload(name, (target, result) => TriggerWorkloads.SteadyAsync(target, result, rate))
            : Array.Find(Named, workload => workload.Name == name);
}
