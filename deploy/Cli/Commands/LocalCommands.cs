using System.Net;
using TimeMachine.AspNetCore;
using TimeMachine.Cli.Local;

namespace TimeMachine.Cli.Commands;

/// <summary>The commands that run nodes or a recipient on this machine.</summary>
internal sealed class LocalCommands(Session session)
{
    private const int ListenPort = 9_000;

    private readonly Option<Uri> _forward = new("--forward")
    {
        Description = "Passes each webhook on to this address, and returns its response",
        HelpName = "url",
        CustomParser = Values.Parser(static text =>
            Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "http" or "https"
                ? url
                : throw new FormatException($"'{text}' is not an address like http://localhost:5000/hook.")),
    };

    public static IEnumerable<Command> Create(Session session)
    {
        var local = new LocalCommands(session);
        return [local.Dev(), local.Listen(), local.Demo()];
    }

    private Command Dev()
    {
        var nodes = Values.Count("--nodes", "The number of nodes", 1, 1, 9);
        var port = Values.Count("--port", "The first port. Each node needs three", 8_001, 1_024, 65_000);
        var listenPort = Values.Count("--listen-port", "The port that catches webhooks", ListenPort, 1_024, 65_535);
        var data = new Option<string>("--data")
        {
            Description = "Keeps the jobs in this directory. Without it, they are deleted when the cluster stops",
            HelpName = "directory",
        };
        return session.Command(
            "dev",
            "Run a cluster for development in this terminal, and print the webhooks that it catches",
            [nodes, port, listenPort, data, _forward],
            async () =>
            {
                using var printer = new WebhookPrinter(session, null, session.Get(_forward), log: null);
                await using var catcher = await Recipient.StartAsync(session.Get(listenPort), printer.HandleAsync);
                await using var cluster = new DevCluster(session, session.Get(nodes), session.Get(port));
                return await cluster.RunAsync(session.Get(data), catcher.Url);
            });
    }

    private Command Listen()
    {
        var port = Values.Count("--port", "The port to listen on; 0 for any free one", ListenPort, 0, 65_535);
        var address = new Option<IPAddress>("--address")
        {
            Description = "The IP address to listen on. Default: 127.0.0.1",
            HelpName = "address",
            CustomParser = Values.Parser(IPAddress.Parse),
        };
        var secrets = new Option<string[]>("--secret")
        {
            Description = "Shows whether each signature is valid for this secret",
            HelpName = "whsec_...|@file",
        };
        var log = new Option<string>("--log") { Description = "Also appends each line to a file", HelpName = "file" };
        return session.Command(
            "listen",
            "Print the webhooks that a route sends to this machine, and pass them on\n\n"
                + "  tm listen --forward http://localhost:5000/hook",
            [port, address, _forward, secrets, log],
            async () =>
            {
                var texts = session.Get(secrets)!.Select(text => Input.TextOf(text, session).Trim()).ToList();
                var verifier = texts.Count == 0 ? null : new WebhookVerifier(texts, TimeProvider.System);
                using var printer = new WebhookPrinter(session, verifier, session.Get(_forward), session.Get(log));
                await using var recipient =
                    await Recipient.StartAsync(session.Get(port), printer.HandleAsync, session.Get(address));
                printer.Announce(recipient.Url);
                await Task.Delay(Timeout.Infinite, session.Token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                return ExitStatus.Done;
            });
    }

    private Command Demo()
    {
        var jobs = Values.Count("--jobs", "The number of jobs", 1_000, 1, 10_000);
        var seconds = Values.Count("--within-seconds", "All jobs are due within this time", 10, 2, 3_600);
        return session.Command(
            "demo",
            "Send jobs to this machine, and check that each arrives once and on time",
            [jobs, seconds],
            async () => await new DemoRun(await session.PatientClientAsync(), session.Terminal.Out, session.Token)
                .RunAsync(session.Get(jobs), session.Get(seconds)));
    }
}
