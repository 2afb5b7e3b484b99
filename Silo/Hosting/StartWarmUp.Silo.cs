using Orleans.Serialization;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Silo.Hosting;

internal static partial class StartWarmUp
{
    static partial void PrepareSilo()
    {
        CopyPlanAsMessage();
        CopyPlanAsJson();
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
