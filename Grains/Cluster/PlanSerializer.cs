using Orleans.Storage;

namespace TimeMachine.Grains.Cluster;

/// <summary>Stores the plan as plain JSON. Orleans' default serializer writes the names of .NET types and assemblies,
/// so renaming one of them would make the stored plan unreadable.</summary>
/// <remarks>Format: docs/formats/plan.md.</remarks>
public sealed class PlanSerializer : IGrainStorageSerializer
{
    public BinaryData Serialize<T>(T? input) => new(PlanRow.Encode(input));

    public T? Deserialize<T>(BinaryData input) => PlanRow.Decode<T>(input.ToMemory().Span);
}
