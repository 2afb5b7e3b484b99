using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Clients.Tests.Typed;

/// <summary>Registers one job type with default settings.</summary>
internal static class Contract
{
    public static JobType<T> Of<T>() => Of<T>(static builder => builder.AddJob<T>("jobs", "work"));

    public static JobType<T> Of<T>(JsonTypeInfo<T> json) => Of<T>(builder => builder.AddJob("jobs", "work", json));

    public static JobType<T> Of<T>(Action<TimeMachineBuilder> register)
    {
        var services = new ServiceCollection();
        register(services.AddTimeMachine(static _ => { }));
        using var provider = services.BuildServiceProvider();
        return provider.GetRequiredService<JobTypes>().Of<T>();
    }
}
