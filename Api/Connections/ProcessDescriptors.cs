using System.Diagnostics;
using System.Globalization;

namespace TimeMachine.Api.Connections;

/// <summary>The file descriptors of this process, which files and connections share.</summary>
public static class ProcessDescriptors
{
    private const string LimitsFile = "/proc/self/limits";
    private const string Line = "Max open files";

    /// <summary>A common limit, assumed on systems that do not report theirs.</summary>
    private const int MaxElsewhere = 4_096;

    /// <summary>The limit that the system reports; null if it reports none.</summary>
    /// <remarks>On Windows, the file's name is an ordinary path on the current drive.</remarks>
    public static int? Limit { get; } =
        OperatingSystem.IsLinux() && File.Exists(LimitsFile) ? MaxIn(File.ReadLines(LimitsFile)) : null;

    internal static int Max => Limit ?? MaxElsewhere;

    internal static int CountOpen()
    {
        using var self = Process.GetCurrentProcess();
        return self.HandleCount;
    }

    /// <summary>Reads the soft limit from the lines of /proc/PID/limits. "unlimited" is the largest number.</summary>
    internal static int MaxIn(IEnumerable<string> lines)
    {
        var line = lines.FirstOrDefault(line => line.StartsWith(Line, StringComparison.Ordinal));
        if (line is null)
        {
            return MaxElsewhere;
        }

        var soft = line[Line.Length..].Split(' ', StringSplitOptions.RemoveEmptyEntries)[0];
        return int.TryParse(soft, NumberStyles.None, CultureInfo.InvariantCulture, out var max) ? max : int.MaxValue;
    }
}
