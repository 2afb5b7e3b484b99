using System.Runtime.CompilerServices;
using TimeMachine.Api;
using TimeMachine.Grains.Lifecycle;

namespace TimeMachine.Silo.Hosting;

/// <summary>Most of a start is spent on loading types and compiling. This thread does that for the later steps, while
/// the earlier ones run. It uses no file, port or setting, so no step waits for it, and a stop abandons it.</summary>
internal static partial class StartWarmUp
{
    public static void Begin()
    {
        // With one core, it would only delay the steps.
        if (Environment.ProcessorCount > 1)
        {
            new Thread(Run) { IsBackground = true, Name = "warm-up" }.Start();
        }
    }

    private static void Run()
    {
        PrepareSilo();
        if (RuntimeFeature.IsDynamicCodeCompiled)
        {
            NodeCode.CompileForStart();
        }

        TimeMachineApi.PrepareJson();
    }

    static partial void PrepareSilo();
}
