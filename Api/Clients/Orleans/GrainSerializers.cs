using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;

namespace TimeMachine.Orleans;

/// <summary>Finds the serializer of grain calls, also in a process that runs no part of Orleans.</summary>
internal static class GrainSerializers
{
    private static readonly Lazy<Serializer> Own = new(
        static () => new ServiceCollection().AddSerializer().BuildServiceProvider().GetRequiredService<Serializer>());

    /// <summary>Knows the types with <c>[GenerateSerializer]</c>, but not the codecs that a silo configures.</summary>
    public static Serializer Standalone => Own.Value;

    public static Lazy<Serializer> Of(IServiceProvider services) =>
        new(() => services.GetService<Serializer>() ?? Standalone);
}
