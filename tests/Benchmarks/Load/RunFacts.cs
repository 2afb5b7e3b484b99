using System.Reflection;
using System.Runtime.InteropServices;

namespace TimeMachine.Benchmarks.Load;

/// <summary>Where and when a benchmark ran.</summary>
/// <param name="Commit">The commit from which the benchmark was built.</param>
/// <param name="Date">The day.</param>
/// <param name="Machine">Processor, memory, operating system and runtime.</param>
internal sealed record RunFacts(string Commit, DateOnly Date, string Machine)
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
            + $"{GC.GetGCMemoryInfo().TotalAvailableMemoryBytes >> 30} GiB, {RuntimeInformation.OSDescription}, "
            + RuntimeInformation.FrameworkDescription);
    }
}
