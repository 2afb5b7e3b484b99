using System.Globalization;
using TimeMachine.Benchmarks.Load;

namespace TimeMachine.Benchmarks.Timers;

/// <summary>The command line of the benchmarks of timers.</summary>
internal sealed record TimerOptions
{
    public const string Usage = """
               dotnet run -c Release --project tests/Benchmarks -- timeouts|slow-disk|growth|scrub [OPTION VALUE]...
                 timeouts   of ten timers, eight are cancelled, one is moved, and one fires. All four need Linux
                 slow-disk  cancels, and the lateness of another database, with slow reads (needs a C compiler)
                 growth     reads and cancels with a small store, and with a large one
                 scrub      lateness beside 5 million jobs, while a scrub reads them in --seconds (600), and without
                 --jobs N        stored first (5, 1 and 10 million)   --meta-bytes N  of each job (200, 2000, 200)
                 --limit-mib N   of each node (512, 2048, 2048)       --connections N concurrent callers (64)
                 --seconds N     of each measurement (60, 20, 10)     --warm-up N     seconds before (20, 10, 20)
                 --silo FILE     in place of this build               --older-silo FILE  a build to compare with
                 --first-port N  of the servers (18000)               --seed N        of the nodes' jobs (1)
                 for timeouts:   --systems one,three,bullmq,pg-boss   --client rest|dotnet  for the nodes (rest)
                 for slow-disk:  --read-us N  added to a read (1000)  --cancels N     offered a second (200)
                 for growth:     --small-jobs N  of the small store (300000)
                 for timeouts:   --operations N  then the CPU of N creates, cancels, moves, debounces and webhooks
                 for timeouts and growth:  --rounds N  on the same nodes; medians are shown (1)
               dotnet run -c Release --project tests/Benchmarks -- tenants [OPTION VALUE]...
                 CPU and memory of a node with many databases, routes and keys, and with a tenth of them. Needs Linux
                 --jobs N  20 for each tenant (200000)   --limit-mib N (512)   --seconds N  idle (20)   --first-port N
               dotnet run -c Release --project tests/Benchmarks -- restart [OPTION VALUE]...
                 restart    the lateness of routes with a concurrency, while three nodes restart in turn. Needs Linux
                 --seconds N  after each start (4)   --warm-up N (10)   --silo FILE   --older-silo FILE   --first-port N
               dotnet run -c Release --project tests/Benchmarks -- killed-cluster [OPTION VALUE]...
                 how soon three nodes serve again after all were killed. The builds take turns. Needs Linux
                 --jobs N (10000)   --rounds N (3)   --silo FILE   --older-silo FILE   --first-port N
               dotnet run -c Release --project tests/Benchmarks -- one-slow-disk [OPTION VALUE]...
                 lateness on three nodes while the log disk of one is slow, and then its data disk (needs a C compiler)
                 --read-us N   added to a sync or read (200000)   --webhooks N  a second (200)
                 --seconds N (20)   --warm-up N (9)   --silo FILE   --older-silo FILE   --first-port N
               dotnet run -c Release --project tests/Benchmarks -- light|schedulers [OPTION VALUE]...
                 light       CPU and wake-ups at ten jobs a second, and idle. An --older-silo runs beside it
                 schedulers  our nodes, Quartz.NET and Hangfire, with --jobs (100000) waiting. Both need Linux
                 --seconds N (10)   --warm-up N (30, 10)   --rounds N (1)   --silo FILE   --first-port N
                 --systems three,one  and for schedulers also quartz,hangfire
                 --only worker-kill  for schedulers: measures only how soon the job of a killed worker starts again
                 --only low-rates    for schedulers: ends each round after 10 and 100 jobs a second
                 --out DIR   for the table and the picture of schedulers (artifacts/schedulers)
               dotnet run -c Release --project tests/Benchmarks -- deadlines [OPTION VALUE]...
                 two silos with our grain jobs, our reminders, and Orleans' reminders on PostgreSQL. Needs Linux
                 --jobs N  stored first (1000000)   --operations N  of each kind, at most a quarter of them (20000)
                 --seconds N  of firing (15)   --warm-up N (30)   --connections N  callers (32)   --limit-mib N (2048)
                 --systems jobs,orleans,reminders   --silo FILE  of the node   --first-port N
               dotnet run -c Release --project tests/Benchmarks -- local [OPTION VALUE]...
                 a web application with a local node, and with Quartz.NET and Hangfire on SQLite. Needs Linux
                 --seconds N  of a sample of CPU (15)   --warm-up N (120)   --rounds N (1)   --connections N (32)
                 --systems local,local-r2r,quartz,quartz-wal,hangfire,hangfire-polls,none   --first-port N
               dotnet run -c Release --project tests/Benchmarks -- calls [OPTION VALUE]...
                 rate, CPU, requests and syncs of each operation of the clients and of tm. Needs Linux
                 --rows required,others  or parts of names, such as outbox,python/   --rounds N (1)
                 --seconds N  of a sample (2)   --silo FILE  with tm beside it   --first-port N
                 --operations N  at most in a sample, for a small trial
               dotnet run -c Release --project tests/Benchmarks -- queues [OPTION VALUE]...
                 creates, timeouts and a backlog: one node beside BullMQ and pg-boss, and three nodes. Needs Linux
                 --jobs N  timers, and half as many in a backlog (100000)   --seconds N (3)   --warm-up N (6)
                 --systems one,three,bullmq,pg-boss   --rounds N (1)   --silo FILE   --first-port N

        """;

    public required int Jobs { get; init; }

    public required int Seconds { get; init; }

    public int WarmUpSeconds { get; init; } = 20;

    public int Rounds { get; init; } = 1;

    /// <summary>How many operations of each kind a round of <see cref="OperationCosts"/> has; 0 for none.</summary>
    public int Operations { get; init; }

    public int MetaBytes { get; init; } = 200;

    public int LimitMib { get; init; } = 2_048;

    public int Connections { get; init; } = 64;

    public int SmallJobs { get; init; } = 300_000;

    public int ReadUs { get; init; } = 1_000;

    public int CancelsPerSecond { get; init; } = 200;

    public int WebhooksPerSecond { get; init; } = 200;

    public int FirstPort { get; init; } = 18_000;

    public int Seed { get; init; } = 1;

    /// <summary>The number of nodes, each with a copy of all jobs.</summary>
    public int Copies { get; init; } = 1;

    /// <summary>Whether the reads of the nodes can be delayed.</summary>
    public bool HasMachines { get; init; }

    /// <summary>Whether the memory and the metrics of the nodes are sampled, which costs them CPU.</summary>
    public bool IsWatched { get; init; } = true;

    /// <summary>Whether the measurement itself ends processes.</summary>
    public bool RestartsNodes { get; init; }

    /// <summary>Whether the callers share a .NET client, which gathers their requests.</summary>
    public bool UsesClient { get; init; }

    /// <summary>Whether a comparison of schedulers has only the step that kills a worker.</summary>
    public bool KillsWorkerOnly { get; init; }

    /// <summary>Whether a comparison of schedulers ends after 100 jobs a second.</summary>
    public bool HasLowRatesOnly { get; init; }

    public IReadOnlyList<string> Systems { get; init; } = ["one", "three", "bullmq", "pg-boss"];

    /// <summary>The selectors of the rows of <c>calls</c>.</summary>
    public IReadOnlyList<string> Rows { get; init; } = [];

    /// <summary>More settings of each node, as arguments.</summary>
    public IReadOnlyList<string> Settings { get; init; } = [];

    public string? Silo { get; init; }

    public string? OlderSilo { get; init; }

    public string OutputDirectory { get; init; } = Path.Combine("artifacts", "schedulers");

    public string Name => Copies == 1 ? "one copy" : "three copies";

    public TimeSpan Length => TimeSpan.FromSeconds(Seconds);

    public TimeSpan WarmUp => TimeSpan.FromSeconds(WarmUpSeconds);

    /// <summary>Reads the command line; returns null if it is not valid.</summary>
    public static TimerOptions? Parse(IReadOnlyList<string> args, TimerOptions defaults)
    {
        var options = defaults;
        for (var i = 0; i < args.Count && options is not null; i += 2)
        {
            options = i + 1 < args.Count ? options.With(args[i], args[i + 1]) : null;
        }

        return options;
    }

    /// <summary>Returns the options of the system <c>one</c> or <c>three</c>.</summary>
    public TimerOptions For(string system) => this with { Copies = system == "one" ? 1 : 3 };

    /// <summary>Returns the same options for the workloads of <c>load</c>.</summary>
    public LoadOptions ToLoad() =>
        new() { Jobs = Jobs, Seconds = Seconds, WarmUpSeconds = WarmUpSeconds, FirstPort = FirstPort, Silo = Silo };

    private TimerOptions? With(string name, string value)
    {
        var number = int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var read) ? read : -1;
        return name switch
        {
            "--jobs" when number is >= 10_000 and <= 100_000_000 => this with { Jobs = number },
            "--small-jobs" when number is >= 10_000 and <= 100_000_000 => this with { SmallJobs = number },
            "--meta-bytes" when number is >= 64 and <= 262_144 => this with { MetaBytes = number },
            "--limit-mib" when number >= 64 => this with { LimitMib = number },
            "--connections" when number is >= 1 and <= 4_096 => this with { Connections = number },
            "--seconds" when number is >= 1 and <= 1_800 => this with { Seconds = number },
            "--warm-up" when number is >= 0 and <= 600 => this with { WarmUpSeconds = number },
            "--rounds" when number is >= 1 and <= 100 => this with { Rounds = number },
            "--operations" when number is >= 100 and <= 1_000_000 => this with { Operations = number },
            "--out" when value.Length > 0 => this with { OutputDirectory = value },
            "--read-us" when number is >= 0 and <= 999_999 => this with { ReadUs = number },
            "--webhooks" when number is >= 1 and <= 10_000 => this with { WebhooksPerSecond = number },
            "--cancels" when number is >= 1 and <= 100_000 => this with { CancelsPerSecond = number },
            "--first-port" when number is >= 1_024 and <= 65_000 => this with { FirstPort = number },
            "--seed" when number >= 0 => this with { Seed = number },
            "--client" when value is "rest" or "dotnet" => this with { UsesClient = value == "dotnet" },
            "--only" when value == "worker-kill" => this with { KillsWorkerOnly = true },
            "--only" when value == "low-rates" => this with { HasLowRatesOnly = true },
            "--systems" when value.Split(',').All(Systems.Contains) => this with { Systems = value.Split(',') },
            "--rows" when Rows.Count > 0 => this with { Rows = value.Split(',') },
            "--silo" when File.Exists(value) => this with { Silo = value },
            "--older-silo" when File.Exists(value) => this with { OlderSilo = value },
            _ => null,
        };
    }
}
