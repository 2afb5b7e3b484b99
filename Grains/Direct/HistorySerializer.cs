using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Serialization;
using Orleans.Serialization.Configuration;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Direct;

/// <summary>Orleans' serializer for the file of the history. By default, it would load the types of all messages of
/// Orleans' runtime, which costs time and memory.</summary>
internal static class HistorySerializer
{
    public static Serializer Create()
    {
        Assembly[] needed = [typeof(Serializer).Assembly, typeof(StoredHistory).Assembly, typeof(PastAttempt).Assembly];
        var services = new ServiceCollection().AddSerializer();
        var others = services.Where(service => service.ServiceType == typeof(IConfigureOptions<TypeManifestOptions>)
            && service.ImplementationType is { } manifest && !needed.Contains(manifest.Assembly));
        others.ToList().ForEach(manifest => services.Remove(manifest));
        return services.BuildServiceProvider().GetRequiredService<Serializer>();
    }
}
