using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Lifecycle;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Hosting;

namespace TimeMachine.Silo.Tests.Hosting;

/// <summary>A node's process with a pause after each of its steps. At each pause, it sends a line to the test, and
/// waits for an <see cref="Order"/>. It pauses once more before it exits, because the exit would free all ports and
/// locks.</summary>
internal sealed class PausingNode(StreamReader orders, StreamWriter reports, PausingNode.Closing closing)
{
    public const string Option = "--pausing-node";
    public const string Error = "The test has broken this step.";

    /// <summary>Replaces the product's time limits, which a slow machine could reach.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    public enum Order
    {
        Continue,
        WaitForStop,
        Fail,
    }

    /// <summary>The behaviour of all pauses during the stop.</summary>
    public enum Closing
    {
        Pauses,
        Fails,
        Hangs,
        OutlastsTheStop,
    }

    public static async Task<int> RunAsync(string port, string closing, string[] args)
    {
        using var test = new TcpClient { NoDelay = true };
        await test.ConnectAsync(IPAddress.Loopback, int.Parse(port, CultureInfo.InvariantCulture));
        using var orders = new StreamReader(test.GetStream());
        await using var reports = new StreamWriter(test.GetStream()) { AutoFlush = true };
        var node = new PausingNode(orders, reports, Enum.Parse<Closing>(closing));

        var settings = SettingsReader.Read(args, new Dictionary<string, string>());
        using var logs = LoggerFactory.Create(logging => ProcessHost.AddLogging(logging, settings.Console));
        var process = new SiloProcess(settings, logs.CreateLogger<SiloProcess>(), new ProcessClock())
        {
            Steps = [.. NodeSteps.All.SelectMany(node.WithPause)],
            LeaveMax = Patience,
            StopMax = closing == nameof(Closing.OutlastsTheStop) ? TimeSpan.FromMilliseconds(1) : Patience,
        };
        var status = await process.RunAsync(parent: null);
        await node.AskAsync("ended");
        return status;
    }

    private NodeStep[] WithPause(NodeStep step) =>
    [
        step with { CloseMax = Patience },
        new NodeStep($"after {step.Name}", [step.Name])
        {
            Open = (_, token) => PauseAsync(step.Name, token),
            Close = (_, _) => CloseAsync(step.Name),
            CloseMax = closing == Closing.Hangs ? TimeSpan.FromMilliseconds(1) : Patience,
        },
    ];

    private async Task PauseAsync(string step, CancellationToken stop)
    {
        var order = await AskAsync($"opened {step}");
        if (order == Order.Fail)
        {
            throw new InvalidOperationException(Error);
        }

        if (order == Order.WaitForStop)
        {
            await new TaskCompletionSource().Task.WaitAsync(stop);
        }
    }

    private Task CloseAsync(string step) => closing switch
    {
        Closing.Pauses => AskAsync($"closing {step}"),
        Closing.Fails => throw new InvalidOperationException(Error),
        Closing.Hangs or Closing.OutlastsTheStop => new TaskCompletionSource().Task,
        _ => throw new InvalidOperationException($"{closing} is unknown."),
    };

    private async Task<Order> AskAsync(string report)
    {
        await reports.WriteLineAsync(report);
        return Enum.Parse<Order>(await orders.ReadLineAsync() ?? throw new IOException("The test has ended."));
    }
}
