using Orleans.Serialization;
using TimeMachine.Api;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Lifecycle;

namespace TimeMachine.Silo.Hosting;

/// <summary>Most of a start is spent on loading types and compiling. This thread does that for the later steps, while
/// the earlier ones run. It uses no file, port or setting, so no step waits for it, and a stop abandons it.</summary>
internal static class StartWarmUp
{
    public static void Begin(NodeUse use)
    {
        // With one core, it would only delay the steps.
        if (Environment.ProcessorCount > 1)
        {
            new Thread(() => Run(use)) { IsBackground = true, Name = "warm-up" }.Start();
        }
    }

    private static void Run(NodeUse use)
    {
        if (use == NodeUse.Cluster)
        {
            CopyPlanAsMessage();
            CopyPlanAsJson();
        }

        NodeCode.CompileForStart();
        TimeMachineApi.PrepareJson();
    }

    /// <summary>Creating the first Orleans serializer loads the types of all grains and messages.</summary>
    private static void CopyPlanAsMessage()
    {
        using var services = new ServiceCollection().AddSerializer().BuildServiceProvider();
        var serializer = services.GetRequiredService<Serializer>();
        serializer.Deserialize<ClusterPlan>(serializer.SerializeToArray(new ClusterPlan()));
    }

    private static void CopyPlanAsJson()
    {
        var serializer = new PlanSerializer();
        serializer.Deserialize<ClusterPlan>(serializer.Serialize(new ClusterPlan()));
    }
}
