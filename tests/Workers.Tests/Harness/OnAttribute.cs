using System.Numerics;
using System.Reflection;
using Xunit.Sdk;
using Xunit.v3;

namespace TimeMachine.Workers.Tests.Harness;

/// <summary>Runs a scenario once for each of the workers. A row has the trait <c>worker</c> with its language.
/// </summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class OnAttribute(WorkerKind workers) : DataAttribute
{
    private static readonly string[] Languages = [nameof(DotNet), nameof(TypeScript), nameof(Python), nameof(Tm)];

    public WorkerKind Workers => workers;

    public override bool SupportsDiscoveryEnumeration() => true;

    public override ValueTask<IReadOnlyCollection<ITheoryDataRow>> GetData(
        MethodInfo testMethod, DisposalTracker disposalTracker) =>
        new([.. Enum.GetValues<WorkerKind>().Where(IsChosen).Select(RowOf)]);

    private static string LanguageOf(WorkerKind kind) =>
        Languages.Single(language => $"{kind}".StartsWith(language, StringComparison.Ordinal));

    private static string? FindMissing(string language)
    {
        var client = Path.Combine(WorkerPrograms.Tree, "Api", "Clients", "TypeScript", "dist");
        return language switch
        {
            _ when OperatingSystem.IsWindows() => "The scenarios need signals and a shell.",
            nameof(Python) when !IsInstalled("python3") => "python3 is not installed.",
            nameof(TypeScript) when !IsInstalled("node") || !Directory.Exists(client) =>
                "The TypeScript client is not built: run 'npm ci --prefix Api/Clients/TypeScript'.",
            _ => null,
        };
    }

    private static bool IsInstalled(string program) => (Environment.GetEnvironmentVariable("PATH") ?? "")
        .Split(Path.PathSeparator).Any(folder => File.Exists(Path.Combine(folder, program)));

    private bool IsChosen(WorkerKind kind) => BitOperations.IsPow2((int)kind) && workers.HasFlag(kind);

    private TheoryDataRow<WorkerKind> RowOf(WorkerKind kind) => new(kind)
    {
        Traits = { ["worker"] = [LanguageOf(kind)] },
        Skip = FindMissing(LanguageOf(kind)),
    };
}
