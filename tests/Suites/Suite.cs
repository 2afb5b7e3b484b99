using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Xunit.MicrosoftTestingPlatform;
using Xunit.Runner.InProc.SystemConsole;

namespace TimeMachine.Tests;

/// <summary>
/// Makes <c>dotnet test</c> without a filter run the basic suite: all tests without <see cref="ExtendedAttribute"/>
/// and <see cref="LongAttribute"/>.
/// A filter, an IDE and a direct start of a test program choose among all tests.
/// </summary>
/// <remarks>The property TestingPlatformCommandLineArguments would also apply to filters and to dotnet run.</remarks>
internal static class Suite
{
    private const string ExtendedTrait = "suite=extended";
    private const string LongTrait = "suite=long";
    private const string NoTestsExitCode = "8";

    /// <summary>Whether <c>dotnet test</c> has started this process.</summary>
    public static bool IsDotnetTest { get; } = Environment.GetCommandLineArgs().Contains("dotnettestcli");

    /// <summary>Whether this process runs the basic suite.</summary>
    public static bool IsBasic { get; } = IsDotnetTest && !Environment.GetCommandLineArgs().Any(IsFilter);

    /// <summary>Skips a test if the machine lacks something. In the basic suite, it fails on every machine.</summary>
    public static void Require([DoesNotReturnIf(false)] bool isPresent, string reason)
    {
        Assert.False(IsBasic, "This test needs more than the .NET SDK. Mark it [Extended].");
        Assert.SkipUnless(isPresent, reason);
    }

    public static Task<int> RunAsync(string[] args)
    {
        if (!args.Contains("--server") && !args.Contains("--internal-msbuild-node"))
        {
            return ConsoleRunner.Run(args);
        }

        if (IsBasic)
        {
            HideOtherPrograms();
            args = [.. args, "--filter-not-trait", ExtendedTrait, LongTrait, "--fail-skips", "on"];
        }
        else if (Selects(args, ExtendedTrait) && !args.Contains(LongTrait))
        {
            args = [.. args, "--filter-not-trait", LongTrait];
        }

        // All tests of a project may be in other suites.
        if (args.Contains(ExtendedTrait) || args.Contains(LongTrait))
        {
            args = [.. args, "--ignore-exit-code", NoTestsExitCode];
        }

        return TestPlatformTestFramework.RunAsync(args, TestExtensions.AddSelfRegisteredExtensions);
    }

    private static bool IsFilter(string arg) => arg.StartsWith("--filter", StringComparison.Ordinal);

    private static bool Selects(string[] args, string trait) =>
        args.Zip(args.Skip(1)).Contains(("--filter-trait", trait));

    /// <summary>A test that starts another program than dotnet must also fail on a machine that has it.</summary>
    private static void HideOtherPrograms()
    {
        var dotnetDirectory = Path.GetFullPath("../../..", RuntimeEnvironment.GetRuntimeDirectory());
        Environment.SetEnvironmentVariable("PATH", dotnetDirectory);
    }
}
