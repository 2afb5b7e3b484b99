using System.Reflection;
using System.Runtime.InteropServices;

namespace TimeMachine.Benchmarks.Load;

/// <summary>Where and when a benchmark ran.</summary>
/// <param name="Commit">The commit from which the benchmark was built.</param>
/// <param name="Date">The day.</param>
/// <param name="Machine">Processor, memory, file system, operating system and runtime.</param>
/// <param name="Variables">The names of variables that change the nodes' settings. Their values may be secret.</param>
internal sealed record RunFacts(string Commit, DateOnly Date, string Machine, IReadOnlyList<string> Variables)
{
    private const string Processors = "/proc/cpuinfo";

    public static async Task<RunFacts> ReadAsync()
    {
        var version = typeof(RunFacts).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>();
        var lines = File.Exists(Processors) ? await File.ReadAllLinesAsync(Processors) : [];
        var model = Array.Find(lines, static line => line.StartsWith("model name", StringComparison.Ordinal));
        return new RunFacts(
            version?.InformationalVersion.Split('+') is [_, var commit] ? commit : "unknown",
            DateOnly.FromDateTime(TimeProvider.System.GetUtcNow().Date),
            $"{Environment.ProcessorCount} cores ({model?.Split(": ")[^1] ?? $"{RuntimeInformation.OSArchitecture}"}), "
            + $"{GC.GetGCMemoryInfo().TotalAvailableMemoryBytes >> 30} GiB, "
            + $"{new DriveInfo(Path.GetTempPath()).DriveFormat}, {RuntimeInformation.OSDescription}, "
            + RuntimeInformation.FrameworkDescription,
            [.. Environment.GetEnvironmentVariables().Keys.Cast<string>()
                .Where(static name => name.StartsWith("TIMEMACHINE_", StringComparison.OrdinalIgnoreCase)).Order()]);
    }
}
