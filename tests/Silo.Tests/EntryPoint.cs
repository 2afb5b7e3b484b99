using TimeMachine.Silo.Tests.Hosting;
using TimeMachine.Silo.Tests.Local;

namespace TimeMachine.Silo.Tests;

/// <summary>Runs the tests, or an application that a test needs in another process.</summary>
internal static class EntryPoint
{
    public static Task<int> Main(string[] args) => args switch
    {
        [BusyApplication.Option, var directory, var records, .. var settings] =>
            BusyApplication.RunAsync(directory, records, settings),
        [CrashingApplication.Option, .. var settings] => CrashingApplication.RunAsync(settings),
        [PausingNode.Option, var port, var closing, .. var settings] => PausingNode.RunAsync(port, closing, settings),
        _ => TestProgram.Main(args),
    };
}
