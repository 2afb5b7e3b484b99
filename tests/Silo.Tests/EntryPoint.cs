using TimeMachine.Silo.Tests.Local;

namespace TimeMachine.Silo.Tests;

/// <summary>Runs the tests, or an application that a test needs in another process.</summary>
internal static class EntryPoint
{
    public static Task<int> Main(string[] args) => args is [BusyApplication.Option, var directory, var records]
        ? BusyApplication.RunAsync(directory, records)
        : TestProgram.Main(args);
}
