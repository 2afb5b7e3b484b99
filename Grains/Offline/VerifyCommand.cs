using TimeMachine.Grains.Hosting;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Grains.Offline;

/// <summary>Checks a node's log and its job stores, and changes nothing. The node need not be running.</summary>
public static class VerifyCommand
{
    internal const string StoreRemedy = "Check the disk. A running node repairs a damaged store from an intact replica "
        + "when it next reads the file. If no other node has a copy, run: tm node repair. See docs/repair.md.\n";

    /// <summary>Prints each damaged place.</summary>
    /// <param name="logDirectory">The node's log directory.</param>
    /// <param name="dataDirectory">Its data directory; null for <c>data</c> beside the log directory.</param>
    /// <param name="output">Receives the report.</param>
    /// <returns>The exit status: 0 if everything is intact, 1 if something is damaged or missing.</returns>
    public static int Run(string logDirectory, string? dataDirectory, TextWriter output)
    {
        ArgumentNullException.ThrowIfNull(output);
        using var logReport = new StringWriter();
        var isLogIntact = LogCommands.Verify(logDirectory, logReport) == 0;
        output.Write(isLogIntact ? "" : logReport.ToString());

        var files = RealFileSystem.EndingTheProcess();
        var data = Path.GetFullPath(dataDirectory ?? Path.Combine(logDirectory, "..", "data"));
        var stores = Path.Combine(data, NodeDisk.StoreDirectory);
        if (!files.DirectoryExists(stores))
        {
            output.Write(isLogIntact ? "The log is intact. " : "");
            output.WriteLine($"No job store was checked, because {data} has none. Name the directory with --data.");
            return isLogIntact && dataDirectory is null ? 0 : 1;
        }

        var findings = StoreInspector.Verify(files, stores, out var storeCount);
        foreach (var finding in findings)
        {
            output.WriteLine($"BAD {finding}");
        }

        output.Write(findings.Count > 0 ? StoreRemedy : "");
        var isIntact = isLogIntact && findings.Count == 0;
        output.Write(isIntact ? $"checked the log and {storeCount} job stores\nall is well\n" : "");
        return isIntact ? 0 : 1;
    }
}
