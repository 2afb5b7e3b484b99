using System.Globalization;

namespace TimeMachine.Chaos;

/// <summary>The options of the command line.</summary>
internal sealed record ChaosOptions
{
    /// <summary>How many nodes the cluster begins with: 3 to 9.</summary>
    public int Nodes { get; init; } = 3;

    /// <summary>The number of vnodes; null for the default.</summary>
    public int? VNodes { get; init; }

    /// <summary>Triggers per second: 1 to 100,000.</summary>
    public int TriggersPerSecond { get; init; } = 300;

    /// <summary>Creates per second, at most as many as triggers: 1 to 100,000.</summary>
    public int CreatesPerSecond { get; init; } = 150;

    /// <summary>How long the load lasts in each run, in seconds: 10 to 86,400. A fault may prolong it.</summary>
    public int Seconds { get; init; } = 60;

    /// <summary>How long the load lasts before a fault begins, in ms.</summary>
    public int CalmMs => Seconds * 1_000 / 3;

    /// <summary>How long the run <c>soak</c> lasts, in seconds. The option <c>--seconds</c> sets it, too.</summary>
    public int SoakSeconds { get; init; } = 7_200;

    /// <summary>How long the run <c>fleet</c> lasts: 1 to 1,440.</summary>
    public int Minutes { get; init; } = 20;

    /// <summary>The time from one fault to the next in the run <c>soak</c>, in seconds: 5 to 86,400.</summary>
    public int FaultSeconds { get; init; } = 300;

    /// <summary>Chooses the faults of the runs <c>soak</c> and <c>fleet</c>.</summary>
    public int Seed { get; init; } = 1;

    /// <summary>How long the database is down in the run <c>sql</c>, in seconds.</summary>
    public int SqlSeconds { get; init; } = 60;

    /// <summary>How many jobs a run with a difficult recipient has, or a routine stores for later; null for the
    /// default of each run.</summary>
    public int? Jobs { get; init; }

    /// <summary>How long the recipient refuses connections, and then responds 503, in the run <c>away</c>, in seconds.
    /// </summary>
    public int AwaySeconds { get; init; } = 600;

    /// <summary>A PostgreSQL server in place of a file; null for SQLite.</summary>
    public string? Postgres { get; init; }

    /// <summary>The command that stops the database, for <see cref="Postgres"/>.</summary>
    public string? SqlStop { get; init; }

    /// <summary>The command that starts the database, for <see cref="Postgres"/>.</summary>
    public string? SqlStart { get; init; }

    /// <summary>The first port; each node has 3. They must be below the system's range for outgoing connections, which
    /// could otherwise take the port of a node that is down.</summary>
    public int FirstPort { get; init; } = 18_000;

    /// <summary>Where the nodes keep their data; it is emptied first.</summary>
    public string Directory { get; init; } = Path.Combine(Path.GetTempPath(), "time-machine-chaos");

    /// <summary>The path of <c>TimeMachine.Silo.dll</c>; null for the one that is built with this program.</summary>
    public string? Silo { get; init; }

    /// <summary>The key that the nodes require; null if they allow anonymous requests.</summary>
    public string? ApiKey { get; init; }

    /// <summary>More settings of each node, as arguments.</summary>
    public IReadOnlyList<string> Settings { get; init; } = [];

    /// <summary>Whether the start of the cluster also waits until each node leads a vnode.</summary>
    public bool WaitsForLeaders { get; init; } = true;

    /// <summary>One letter for the zone of each node; empty if they have none.</summary>
    public string Zones { get; init; } = "";

    /// <summary>Whether the cluster begins with nodes of an older version.</summary>
    public bool StartsOlder { get; init; }

    /// <summary>The path of an older <c>TimeMachine.Silo.dll</c> to begin with. Without it, the run <c>upgrade</c>
    /// takes the present one, limited to the first feature level.</summary>
    public string? OlderSilo { get; init; }

    /// <summary>A built checkout of an older release, whose workers run beside the webhooks; null for none.</summary>
    public string? OlderWorkers { get; init; }

    /// <summary>The memory limit of each node; null for none, or for the default of the run <c>memory</c>.</summary>
    public int? LimitMib { get; init; }

    /// <summary>The size of each job's meta in the run <c>memory</c>: 32 to 262,144.</summary>
    public int MetaBytes { get; init; } = 2_000;

    /// <summary>How many times the jobs of the run <c>memory</c> are larger than the limit: 1 to 100.</summary>
    public int Multiple { get; init; } = 5;

    /// <summary>The number of nodes in the run <c>memory</c>, each with a copy of all jobs: 1 or 3.</summary>
    public int Copies { get; init; } = 1;

    /// <summary>How many cuts, drains, kills, starts or years a run has: 1 to 1,000; null for the default of each run.
    /// </summary>
    public int? Rounds { get; init; }

    /// <summary>Whether each node runs on its own host of a <see cref="Links.HostNetwork"/>.</summary>
    public bool HasHosts { get; init; }

    /// <summary>Reads the command line.</summary>
    /// <returns>Null if it is not valid.</returns>
    public static ChaosOptions? Parse(IReadOnlyList<string> args)
    {
        var options = new ChaosOptions();
        for (var i = 0; i < args.Count; i += 2)
        {
            if (i + 1 == args.Count || options.With(args[i], args[i + 1]) is not { } next)
            {
                return null;
            }

            options = next;
        }

        var isWhole = options.CreatesPerSecond <= options.TriggersPerSecond
            && (options.Postgres is null || (options.SqlStop is not null && options.SqlStart is not null));
        return isWhole ? options : null;
    }

    private ChaosOptions? With(string name, string value)
    {
        var isNumber = int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var number);
        return name switch
        {
            "--nodes" when isNumber && number is >= 3 and <= 9 => this with { Nodes = number },
            "--triggers" when isNumber && number is >= 1 and <= 100_000 => this with { TriggersPerSecond = number },
            "--creates" when isNumber && number is >= 1 and <= 100_000 => this with { CreatesPerSecond = number },
            "--seconds" when isNumber && number is >= 10 and <= 86_400 =>
                this with { Seconds = number, SoakSeconds = number },
            "--minutes" when isNumber && number is >= 1 and <= 1_440 => this with { Minutes = number },
            "--fault-seconds" when isNumber && number is >= 5 and <= 86_400 => this with { FaultSeconds = number },
            "--limit-mib" when isNumber && number >= 64 => this with { LimitMib = number },
            "--meta-bytes" when isNumber && number is >= 32 and <= 262_144 => this with { MetaBytes = number },
            "--multiple" when isNumber && number is >= 1 and <= 100 => this with { Multiple = number },
            "--copies" when isNumber && number is 1 or 3 => this with { Copies = number },
            "--rounds" when isNumber && number is >= 1 and <= 1_000 => this with { Rounds = number },
            "--seed" when isNumber => this with { Seed = number },
            "--sql-seconds" when isNumber && number is >= 1 and <= 3_600 => this with { SqlSeconds = number },
            "--jobs" when isNumber && number is >= 10 and <= 1_000_000 => this with { Jobs = number },
            "--away-seconds" when isNumber && number is >= 2 and <= 86_400 => this with { AwaySeconds = number },
            "--first-port" when isNumber && number is >= 1_024 and <= 65_000 => this with { FirstPort = number },
            "--postgres" when value.Length > 0 => this with { Postgres = value },
            "--sql-stop" when value.Length > 0 => this with { SqlStop = value },
            "--sql-start" when value.Length > 0 => this with { SqlStart = value },
            "--silo" when File.Exists(value) => this with { Silo = Path.GetFullPath(value) },
            "--older-workers" when Path.Exists(value) => this with { OlderWorkers = Path.GetFullPath(value) },
            "--older-silo" when File.Exists(value) => this with { OlderSilo = Path.GetFullPath(value) },
            "--directory" when value.Length > 0 => this with { Directory = value },
            _ => null,
        };
    }
}
