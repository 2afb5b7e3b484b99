namespace TimeMachine.Clients.Tests.Client;

/// <summary>Finds additions that would keep a program with both namespaces from compiling.</summary>
public sealed class CompatibilityTests
{
    [Fact]
    public void No_further_name_is_ambiguous_beside_the_Orleans_contract()
    {
        var shared = NamesBeside(typeof(Job)).Intersect(NamesBeside(typeof(Grains.Interfaces.Job)));

        Assert.Equal(
            "Job JobSpec RouteHeader RouteSpec Schedule ScheduleSpec ScheduleTime ScheduleTiming TimeMachineException",
            string.Join(' ', shared.Order(StringComparer.Ordinal)));
    }

    private static IEnumerable<string> NamesBeside(Type type) =>
        type.Assembly.ExportedTypes.Where(other => other.Namespace == type.Namespace).Select(other => other.Name);
}
