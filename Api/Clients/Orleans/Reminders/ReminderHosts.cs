using Orleans.Metadata;

namespace TimeMachine.Orleans;

/// <summary>Finds out whether the other silos run this provider. During a rolling deployment, some may still run
/// Orleans' own provider.</summary>
internal sealed class ReminderHosts(IClusterManifestProvider cluster)
{
    private const string Property = "timemachine-reminders";

    /// <summary>Returns whether any silo has the class of a grain.</summary>
    public bool IsKnown(GrainId grain) => ClassesOf(grain).Any();

    /// <summary>Returns whether each silo with the class of a grain runs this provider.</summary>
    public bool AreCurrent(GrainId grain) => ClassesOf(grain).All(static one => one.Properties.ContainsKey(Property));

    private IEnumerable<GrainProperties> ClassesOf(GrainId grain)
    {
        var type = GenericGrainType.TryParse(grain.Type, out var generic)
            ? generic.GetUnconstructedGrainType().GrainType
            : grain.Type;
        return cluster.Current.Silos.Values.Select(silo => silo.Grains.GetValueOrDefault(type))
            .OfType<GrainProperties>();
    }

    /// <summary>Marks all grain classes in this silo's manifest, which Orleans sends to all other silos. A class that
    /// no longer implements <see cref="IRemindable"/> may still have reminders.</summary>
    /// <param name="isActive">Returns false if a provider that was registered later has replaced this one.</param>
    internal sealed class Marker(Func<bool> isActive) : IGrainPropertiesProvider
    {
        public void Populate(Type grainClass, GrainType grainType, Dictionary<string, string> properties)
        {
            if (isActive())
            {
                properties[Property] = "1";
            }
        }
    }
}
