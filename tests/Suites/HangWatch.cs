using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Xunit.v3;

[assembly: AssemblyFixture(typeof(HangWatch))]

namespace TimeMachine.Tests;

/// <summary>Ends a test program in which no test begins or ends for a long time, and names the unfinished tests.
/// </summary>
/// <remarks>It watches only runs of <c>dotnet test</c>. A long form or a debugger may take any time.</remarks>
public sealed class HangWatch : INotifyTestLifecycle, INotifyTestCollectionLifecycle, IDisposable
{
    private const int HungExitCode = 124;

    // A wait inside a test fails after five minutes, and says more.
    private static readonly TimeSpan SilenceMax = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<string, string> _unfinished = new();
    private readonly Timer _timer;

    public HangWatch()
    {
        _timer = new Timer(_ => EndProgram());
        Restart();
    }

    public void OnTestStarting(IXunitTest test) => Begin(test.UniqueID, test.TestDisplayName);

    public void OnTestFinished(IXunitTest test) => End(test.UniqueID);

    // A collection includes the start and the end of its fixtures.
    public void OnTestCollectionStarting(IXunitTestCollection testCollection) =>
        Begin(testCollection.UniqueID, testCollection.TestCollectionDisplayName);

    public void OnTestCollectionFinished(IXunitTestCollection testCollection) => End(testCollection.UniqueID);

    public void Dispose() => _timer.Dispose();

    /// <summary>Nodes that stayed would slow the remaining test programs. Only Linux lists them.</summary>
    private static void KillChildren()
    {
        var ids = Directory.GetDirectories("/proc/self/task")
            .SelectMany(static thread => File.ReadAllText($"{thread}/children").Split(' '))
            .Where(static id => id.Length > 0);
        foreach (var id in ids)
        {
            using var child = Process.GetProcessById(int.Parse(id, CultureInfo.InvariantCulture));
            child.Kill(entireProcessTree: true);
        }
    }

    private void Begin(string id, string name)
    {
        _unfinished[id] = name;
        Restart();
    }

    private void End(string id)
    {
        _unfinished.TryRemove(id, out _);
        Restart();
    }

    private void Restart()
    {
        if (Suite.IsDotnetTest)
        {
            _timer.Change(SilenceMax, Timeout.InfiniteTimeSpan);
        }
    }

    private void EndProgram()
    {
        Console.Error.WriteLine($"Tests hang. None has begun or ended for {SilenceMax}. These have not ended:");
        foreach (var name in _unfinished.Values.Order(StringComparer.Ordinal))
        {
            Console.Error.WriteLine($"  {name}");
        }

        if (OperatingSystem.IsLinux())
        {
            KillChildren();
        }

        Environment.Exit(HungExitCode);
    }
}
