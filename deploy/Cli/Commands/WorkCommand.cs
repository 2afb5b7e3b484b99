using System.Net;
using TimeMachine.Cli.Local;
using TimeMachine.Cli.Work;

namespace TimeMachine.Cli.Commands;

internal sealed class WorkCommand(Session session)
{
    private const string Description = """
        Run a command for each due job of a pull route, until you press Ctrl+C

          tm route set shop reports --pull
          tm work shop reports --slots 4 -- ./build-report --fast

        The command gets the job's data as one line on its standard input, and its names in the variables TM_JOB_ID,
        TM_JOB_COLLECTION, TM_JOB_ATTEMPT and others. No shell reads the command line.
        Exit status 0 means done, and 65 that the job can never succeed. Any other status fails the attempt, and the
        job keeps the end of the standard error. A job that is cancelled or times out gets SIGTERM.
        To report progress, write a JSON value to $TM_JOB_PROGRESS_FILE. The next attempt finds it in TM_JOB_PROGRESS.
        If TM_JOB_NOTIFICATION is not empty, the input is a notification or an alert, and not a job's data.
        """;

    private static readonly TimeSpan PostponeDefault = TimeSpan.FromMinutes(1);

    private readonly Argument<string> _database = new Symbols(session).Database;
    private readonly Argument<string> _route = new("route") { Description = "The pull route, such as reports" };
    private readonly Option<int> _slots = Values.Count("--slots", "How many commands run at once", 1, 1, 1_000);

    private readonly Argument<string[]> _program = new("command")
    {
        Description = "The program and its arguments, after --",
        Arity = ArgumentArity.OneOrMore,
    };

    private readonly Option<string> _name = new("--name")
    {
        Description = "The name under which operators see the worker. Default: the machine and the process id",
        HelpName = "text",
    };

    private readonly Option<string> _version = new("--worker-version")
    {
        Description = "The version of your command, which the list of workers shows. Default: none",
        HelpName = "text",
    };

    private readonly Option<TimeSpan?> _stopWithin =
        Duration("--stop-within", "How long running commands may continue after Ctrl+C or SIGTERM. Default: 20s");

    private readonly Option<TimeSpan?> _renewal = Duration(
        "--renewal", "The lease of a running job: 1s to 1h. After a kill, the job waits this long. Default: 30s");

    private readonly Option<bool> _trustStatus = new("--trust-status")
    {
        Description = "Accepts the exit status of a command that ends just after a stop. Use it if only tm gets "
            + "signals, as with KillMode=mixed in systemd",
    };

    private readonly Option<int?> _postponeOn =
        Number("--postpone-on", "status", "This exit status continues the job later, without a failure", 1, 255);

    private readonly Option<TimeSpan?> _postponeFor =
        Duration("--postpone-for", "The delay after --postpone-on, at least a second. Default: 1m");

    private readonly Option<int?> _declineOn =
        Number("--decline-on", "status", "This exit status leaves a job that has not begun to another worker", 1, 255);

    private readonly Option<int?> _probePort =
        Number("--probe-port", "port", "Serves /healthz and /metrics on this port; 0 for a free one", 0, 65_535);

    private readonly Option<IPAddress> _probeAddress = new("--probe-address")
    {
        Description = "The IP address of --probe-port. Default: 127.0.0.1",
        HelpName = "address",
        CustomParser = Values.Parser(IPAddress.Parse),
    };

    private readonly Option<bool> _verbose = new("--verbose")
    {
        Description = "Logs the start and end of each command, and names the job in each line of its standard error",
    };

    public static Command Create(Session session) => new WorkCommand(session).Create();

    private Command Create() => session.Command(
        "work",
        Description,
        [
            _database, _route, _program, _slots, _name, _version, _stopWithin, _renewal, _trustStatus, _postponeOn,
            _postponeFor, _declineOn, _probePort, _probeAddress, _verbose,
        ],
        RunAsync);

    private async Task<int> RunAsync()
    {
        var log = new WorkLog(session.Terminal.Error, session.Get(_verbose));
        using var signals = new StopSignals(session.Get(_trustStatus), session.Token, session.Terminal.Aborted);
        var program = new JobProgram(session.Get(_route), session.Get(_program), ReadMeanings(), signals, log);
        var usual = new WorkerOptions();
        var options = usual with
        {
            Slots = session.Get(_slots),
            Name = session.Get(_name) ?? usual.Name,
            Version = session.Get(_version),
            StopWithin = session.Get(_stopWithin) ?? usual.StopWithin,
            Renewal = ReadRenewal() ?? usual.Renewal,
            Logger = log,
        };
        await session.Credentials.CheckAsync();
        var worker = session.Client.Worker(session.Get(_route), options, session.Get(_database));
        using var probe = new WorkProbe(worker, IPAddress.IsLoopback(session.Get(_probeAddress) ?? IPAddress.Loopback));
        await using var listener = await ListenAsync(probe, log);
        log.Write($"Waiting for the jobs of {session.Get(_database)}/{session.Get(_route)} as {options.Name}.");
        try
        {
            await worker.RunAsync(program.RunAsync, session.Token);
            return ExitStatus.Done;
        }
        catch (InvalidOperationException error)
        {
            // Too many commands have outlived SIGKILL.
            log.Write(error.Message);
            return ExitStatus.Refused;
        }
    }

    private TimeSpan? ReadRenewal() => session.Get(_renewal) is { TotalSeconds: < 1 } or { TotalHours: > 1 }
        ? throw new FormatException("--renewal must be from 1s to 1h.")
        : session.Get(_renewal);

    private StatusMeanings ReadMeanings()
    {
        var postponeOn = session.Get(_postponeOn);
        if (postponeOn is null && session.Get(_postponeFor) is not null)
        {
            throw new FormatException("--postpone-for needs --postpone-on.");
        }

        return postponeOn is not null && postponeOn == session.Get(_declineOn)
            ? throw new FormatException("--postpone-on and --decline-on need different statuses.")
            : new(postponeOn, session.Get(_postponeFor) ?? PostponeDefault, session.Get(_declineOn));
    }

    private async Task<Recipient?> ListenAsync(WorkProbe probe, WorkLog log)
    {
        if (session.Get(_probePort) is not { } port)
        {
            return session.Get(_probeAddress) is null
                ? null
                : throw new FormatException("--probe-address needs --probe-port.");
        }

        var listener = await Recipient.StartAsync(port, probe.HandleAsync, session.Get(_probeAddress));
        log.Write($"Serving {new Uri(new Uri(listener.Url), "/healthz")} and /metrics.");
        return listener;
    }

    private static Option<TimeSpan?> Duration(string name, string description) => new(name)
    {
        Description = description,
        HelpName = "duration",
        CustomParser = Values.Parser(static text => Values.DurationOf(text) is { TotalDays: <= 1 } duration
            ? (TimeSpan?)duration
            : throw new FormatException($"'{text}' is longer than a day.")),
    };

    private static Option<int?> Number(string name, string helpName, string description, int min, int max) => new(name)
    {
        Description = description,
        HelpName = helpName,
        CustomParser = Values.Parser(text => (int?)Values.NumberOf(text, min, max)),
    };
}
