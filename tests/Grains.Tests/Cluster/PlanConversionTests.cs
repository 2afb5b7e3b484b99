using System.Text.Json;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Grains.Tests.Cluster;

public sealed class PlanConversionTests
{
    [Fact]
    public void Every_field_of_a_stored_plan_survives_the_conversion()
    {
        var plan = Filled(new ClusterPlan());

        var converted = plan.ToContent().ToStored();

        Assert.Equal(JsonSerializer.Serialize(plan), JsonSerializer.Serialize(converted));
    }

    /// <summary>Uses reflection, so that the test covers fields that are added later.</summary>
    private static T Filled<T>(T record)
    {
        foreach (var (index, property) in typeof(T).GetProperties().Index())
        {
            property.SetValue(record, property.GetValue(record) switch
            {
                List<PlannedNode> => new List<PlannedNode> { Filled(new PlannedNode()) },
                byte[] => new[] { (byte)index },
                int[] => new[] { index },
                _ => Convert.ChangeType(index + 1, property.PropertyType, provider: null),
            });
        }

        return record;
    }
}
