using System.Globalization;
using System.Net;
using TimeMachine.Benchmarks.Load.Goals;

namespace TimeMachine.Benchmarks.Load;

/// <summary>The command line of the load benchmark.</summary>
internal sealed record LoadOptions
{
    public const string Usage = """
               dotnet run -c Release --project tests/Benchmarks -- load [WORKLOAD...] [OPTION VALUE]...
                 by default:    idle create-one create create-open orleans
                                triggers-1000 triggers-5000 triggers-10000 bulk
                 only if named: triggers-RATE peak kill overload herd pending bulk-tags search
                                schedules-second schedules-minute schedules-herd schedules-stored
                                workers workers-backlog workers-empty lanes-backlog lanes-herd lanes-keys
                                webhooks-backlog client client-512 cold first-jobs steady idle-1024 size
                                lanes-failing week
                 other systems: bullmq bullmq-512 bullmq-backlog pg-boss pg-boss-512 pg-boss-backlog etcd
                 with goals:    bar, or some of its rows: bar-client bar-client-512 bar-rest bar-cold bar-workers
                                bar-webhooks bar-steady bar-herd bar-schedules bar-idle bar-vnodes bar-kill bar-pg-boss
                 --seconds N    length of each measurement (60)       --rounds N    repeats; medians are shown (5)
                 --warm-up N    seconds of load before a round (30)   --jobs N      for the workloads that store many
                 --steady-seconds N  for steady (--seconds, or 600)   --schedules N for schedules-* (--jobs)
                 --week-seconds N    for week (604800)
                 --nodes N      of the own cluster, 1 or 3 to 9 (3)   --expect-nodes no  for a --silo of 0.1.0
                 --kills N      for kill (30)                         --out DIR     for table, JSON and plots
                 --silo FILE    another build of TimeMachine.Silo.dll --first-port N  of the own cluster (18000)
                 --older-silo FILE  a second build, which takes turns with the first; their ratios are shown
                 --repeats N    of each workload within a round, which saves starts and warm-ups (1)
                 --cluster URL,URL,URL  a running test cluster        --key-file FILE  its API key
                 --listen IP    the address at which its nodes reach this machine (127.0.0.1)

        """;

    /// <summary>The workloads to run, in this order; empty for the default ones.</summary>
    public IReadOnlyList<string> Workloads { get; init; } = [];

    public int Seconds { get; init; } = 60;

    /// <summary>The length of the workload <c>steady</c>; null for its default.</summary>
    public int? SteadySeconds { get; init; }

    /// <summary>The length of the workload <c>week</c>.</summary>
    public int WeekSeconds { get; init; } = 604_800;

    public int Nodes { get; init; } = 3;

    /// <summary>Whether the new cluster waits for all of its nodes, as that of create-cluster.sh does. Release 0.1.0
    /// does not have that setting.</summary>
    public bool ExpectsNodes { get; init; } = true;

    public int WarmUpSeconds { get; init; } = 30;

    public int Rounds { get; init; } = 5;

    /// <summary>How often each workload runs within a round.</summary>
    public int Repeats { get; init; } = 1;

    /// <summary>The number of jobs or schedules that a long workload stores; null for its default.</summary>
    public int? Jobs { get; init; }

    /// <summary>The number of schedules that a workload stores; null for its default.</summary>
    public int? Schedules { get => field ?? Jobs; init; }

    /// <summary>The size of a backlog, and of a herd of jobs.</summary>
    public int BacklogJobs => Jobs ?? 1_000_000;

    public int Kills { get; init; } = 30;

    /// <summary>The REST addresses of a running cluster; empty to start nodes for each round.</summary>
    public IReadOnlyList<Uri> Cluster { get; init; } = [];

    public string? KeyFile { get; init; }

    public string Listen { get; init; } = "127.0.0.1";

    public string? Silo { get; init; }

    /// <summary>A build that also runs each round, for a comparison; null for none.</summary>
    public string? OlderSilo { get; init; }

    public int FirstPort { get; init; } = 18_000;

    public string OutputDirectory { get; init; } = Path.Combine("artifacts", "load");

    /// <summary>Reads the command line; returns null if it is not valid.</summary>
    public static LoadOptions? Parse(IReadOnlyList<string> args)
    {
        List<string> names = [.. args.TakeWhile(static arg => !arg.StartsWith('-'))];
        var options = new LoadOptions { Workloads = Bar.Expand(names) };
        for (var i = names.Count; i < args.Count && options is not null; i += 2)
        {
            options = i + 1 < args.Count ? options.With(args[i], args[i + 1]) : null;
        }

        return options?.Workloads.All(static name => Peer.Find(name) is not null || Workload.Find(name) is not null)
            == true ? options : null;
    }

    private LoadOptions? With(string name, string value)
    {
        var number = int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var read) ? read : -1;
        return name switch
        {
            "--seconds" when number is >= 1 and <= 600 =>
                this with { Seconds = number, SteadySeconds = SteadySeconds ?? number },
            "--steady-seconds" when number is >= 1 and <= 7_200 => this with { SteadySeconds = number },
            "--week-seconds" when number is >= 10 and <= 6_048_000 => this with { WeekSeconds = number },
            "--nodes" when number is 1 or (>= 3 and <= 9) => this with { Nodes = number },
            "--expect-nodes" when value is "yes" or "no" => this with { ExpectsNodes = value == "yes" },
            "--schedules" when number is >= 100 and <= 10_000_000 => this with { Schedules = number },
            "--warm-up" when number is >= 0 and <= 600 => this with { WarmUpSeconds = number },
            "--rounds" when number is >= 1 and <= 100 => this with { Rounds = number },
            "--repeats" when number is >= 1 and <= 100 => this with { Repeats = number },
            "--jobs" when number is >= 1_000 and <= 100_000_000 => this with { Jobs = number },
            "--kills" when number is >= 1 and <= 1_000 => this with { Kills = number },
            "--first-port" when number is >= 1_024 and <= 65_000 => this with { FirstPort = number },
            "--out" when value.Length > 0 => this with { OutputDirectory = value },
            "--silo" when File.Exists(value) => this with { Silo = value },
            "--older-silo" when File.Exists(value) && Cluster.Count == 0 => this with { OlderSilo = value },
            "--key-file" when File.Exists(value) => this with { KeyFile = value },
            "--listen" when IPAddress.TryParse(value, out _) => this with { Listen = value },
            "--cluster" when value.Split(',') is var urls && urls.All(IsHttp) && OlderSilo is null =>
                this with { Cluster = [.. urls.Select(static url => new Uri(url))] },
            _ => null,
        };
    }

    private static bool IsHttp(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "http" or "https";
}
