using System.Diagnostics;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Silo.Children;

/// <summary>The application or <c>tm</c> that has started this node, and holds the pipe of its standard input. A byte
/// in that pipe stops the node gracefully. The pipe closes however the parent ends, and the node then ends at once.
/// </summary>
internal sealed class ParentProcess
{
    private const string Option = "--parent";

    private ParentProcess(NodeUse use, CancellationToken stopRequest)
    {
        Use = use;
        StopRequest = stopRequest;
    }

    public NodeUse Use { get; }

    /// <summary>Canceled when the parent asks the node to stop.</summary>
    public CancellationToken StopRequest { get; }

    /// <summary>Removes <c>--parent USE</c> from the start of the arguments, and begins to watch the pipe.</summary>
    /// <returns>Null if the arguments do not begin with this option.</returns>
    public static ParentProcess? Watch(ref string[] args)
    {
        if (args is not [Option, var name, .. var rest] || !Enum.TryParse<NodeUse>(name, out var use))
        {
            return null;
        }

        args = rest;
        var stop = new CancellationTokenSource();
        new Thread(() => ReadPipe(stop)) { IsBackground = true, Name = "parent" }.Start();
        return new ParentProcess(use, stop.Token);
    }

    /// <summary>Tells the parent that the REST port is this node's, so that it can send the API key there.</summary>
    public static void ReportListening() => Console.WriteLine("parent: listening");

    /// <summary>Lets the parent decide about a signal. A terminal or systemd signals both processes, and the parent's
    /// workers then need the node while they stop.</summary>
    public static void ReportSignal() => Console.WriteLine("parent: signal");

    private static void ReadPipe(CancellationTokenSource stop)
    {
        using var pipe = Console.OpenStandardInput();
        while (pipe.ReadByte() >= 0)
        {
            // This thread must go on reading, so the stop does not run on it.
            stop.CancelAfter(1);
        }

        // All acknowledged changes are on disk, and the parent's successor may be waiting for the directory.
        using var self = Process.GetCurrentProcess();
        self.Kill();
    }
}
