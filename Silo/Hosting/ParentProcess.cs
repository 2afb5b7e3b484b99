using System.Diagnostics;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Silo.Hosting;

/// <summary>The application or <c>tm</c> that has started this node, and holds the pipe of its standard input. The
/// byte <c>s</c> in that pipe lets the schedules run, and any other one stops the node gracefully. The pipe closes
/// however the parent ends, and the node then ends at once.</summary>
internal sealed class ParentProcess
{
    private const string Option = "--parent";

    private volatile bool _holdsSchedules;

    private ParentProcess(NodeUse use, CancellationToken stopRequest)
    {
        Use = use;
        StopRequest = stopRequest;
        _holdsSchedules = use == NodeUse.Alone;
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
        var parent = new ParentProcess(use, stop.Token);
        new Thread(() => parent.ReadPipe(stop)) { IsBackground = true, Name = "parent" }.Start();
        return parent;
    }

    /// <summary>Reports that this node owns the REST port, so that the parent can safely send the API key there.
    /// </summary>
    public static void ReportListening() => Console.WriteLine("parent: listening");

    /// <summary>Reports that the node is ready, so that the parent need not poll.</summary>
    public static void ReportReady() => Console.WriteLine("parent: ready");

    /// <summary>Lets the parent decide about a signal. A terminal or systemd signals both processes, and the parent's
    /// workers then need the node while they stop.</summary>
    public static void ReportSignal() => Console.WriteLine("parent: signal");

    /// <summary>Returns whether the parent is an application that may still remove schedules at its start.</summary>
    public bool HoldsSchedules() => _holdsSchedules;

    private void ReadPipe(CancellationTokenSource stop)
    {
        using var pipe = Console.OpenStandardInput();
        while (pipe.ReadByte() is >= 0 and var request)
        {
            if (request == 's')
            {
                _holdsSchedules = false;
            }
            else
            {
                // This thread must go on reading, so the stop does not run on it.
                stop.CancelAfter(1);
            }
        }

        // All acknowledged changes are on disk, and the parent's successor may be waiting for the directory.
        using var self = Process.GetCurrentProcess();
        self.Kill();
    }
}
