using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;

namespace TimeMachine.Benchmarks;

/// <summary>The resources that processes have used since this object was created. It asks only the kernel (Linux),
/// because a request for metrics would cost more than a small load.</summary>
internal sealed partial class ProcessUsage
{
    private const double NsPerSecond = 1e9;
    private const double TicksPerSecond = 100;
    private readonly Func<IEnumerable<int>> _processes;
    private readonly Dictionary<string, ThreadUsage> _threads;
    private readonly double _cpuSeconds;
    private readonly Stopwatch _watch;

    /// <param name="processes">Returns the ids of the present processes.</param>
    public ProcessUsage(Func<IEnumerable<int>> processes)
    {
        _processes = processes;
        _threads = ReadThreads();
        _cpuSeconds = processes().Sum(CpuSecondsOf);
        _watch = Stopwatch.StartNew();
    }

    public double Seconds => _watch.Elapsed.TotalSeconds;

    /// <summary>Includes the threads and child processes that have ended.</summary>
    public double CpuSeconds => _processes().Sum(CpuSecondsOf) - _cpuSeconds;

    public double PercentOfCore => 100 * CpuSeconds / Seconds;

    /// <summary>The CPU of the threads that run the nodes' loops.</summary>
    public double NodeThreadSeconds => GrowthOf(static thread => thread.NodeThreadNs) / NsPerSecond;

    /// <summary>How often a thread was given a core, without the threads that have ended.</summary>
    public double WakeUpCount => GrowthOf(static thread => thread.WakeUpCount);

    /// <summary>The present resident memory. A page that processes share is divided among them.</summary>
    public double MemoryMib =>
        _processes().Sum(static id => NumberAt(Read($"/proc/{id}/smaps_rollup").Split("\nPss:")[^1], 0)) / 1_024.0;

    public static IEnumerable<int> ChildrenOf(int parent) =>
        from directory in Directory.GetDirectories("/proc")
        let name = Path.GetFileName(directory)
        where name.All(char.IsAsciiDigit)
        let id = int.Parse(name, CultureInfo.InvariantCulture)
        where NumberAt(StatusOf(id), 1) == parent
        select id;

    /// <summary>Returns true also for a process whose parent has not yet read its status.</summary>
    public static bool HasEnded(int id) => StatusOf(id).TrimStart() is "" or ['Z', ..];

    private static double CpuSecondsOf(int id)
    {
        // The ticks of /proc are too coarse for an idle node.
        if (GetCpuClock(id, out var clock) != 0 || GetTime(clock, out var time) != 0)
        {
            // The process has just ended. Its CPU time is counted with its parent's.
            return 0;
        }

        var status = StatusOf(id);
        var endedChildrenTicks = NumberAt(status, 13) + NumberAt(status, 14);
        return time.Seconds + (time.Ns / NsPerSecond) + (endedChildrenTicks / TicksPerSecond);
    }

    /// <summary>Returns the fields after the name, which may contain spaces.</summary>
    private static string StatusOf(int id) => Read($"/proc/{id}/stat").Split(')')[^1];

    private static long NumberAt(string text, int index) => text.Length == 0
        ? 0
        : long.Parse(text.Split(' ', StringSplitOptions.RemoveEmptyEntries)[index], CultureInfo.InvariantCulture);

    private static string Read(string path) => UnlessEnded(() => File.ReadAllText(path), "");

    private static T UnlessEnded<T>(Func<T> read, T ended)
    {
        try
        {
            return read();
        }
        catch (IOException)
        {
            return ended;
        }
    }

    private static ThreadUsage ReadThread(string directory)
    {
        var counters = Read($"{directory}/schedstat");
        var isNodeThread = NodeThreadName().IsMatch(Read($"{directory}/comm"));
        return new ThreadUsage(isNodeThread ? NumberAt(counters, 0) : 0, NumberAt(counters, 2));
    }

    private Dictionary<string, ThreadUsage> ReadThreads() => _processes()
        .SelectMany(static id => UnlessEnded(() => Directory.GetDirectories($"/proc/{id}/task"), []))
        .ToDictionary(static directory => directory, ReadThread);

    private long GrowthOf(Func<ThreadUsage, long> counter) => ReadThreads()
        .Sum(thread => Math.Max(0, counter(thread.Value) - counter(_threads.GetValueOrDefault(thread.Key))));

    [GeneratedRegex(@"^node \D?\d+$")]
    private static partial Regex NodeThreadName();

    [DllImport("libc", EntryPoint = "clock_getcpuclockid")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int GetCpuClock(int process, out int clock);

    [DllImport("libc", EntryPoint = "clock_gettime")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int GetTime(int clock, out ClockTime time);

    private readonly record struct ClockTime(long Seconds, long Ns);

    private readonly record struct ThreadUsage(long NodeThreadNs, long WakeUpCount);
}
