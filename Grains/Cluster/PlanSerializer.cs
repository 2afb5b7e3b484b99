using System.Text.Json;
using System.Text.Json.Nodes;
using Orleans.Storage;
using TimeMachine.Storage.Legacy;

namespace TimeMachine.Grains.Cluster;

/// <summary>Stores the plan as plain JSON. Orleans' default serializer writes the names of .NET types and assemblies,
/// so renaming one of them would make the stored plan unreadable.</summary>
/// <remarks>Format: docs/formats/plan.md.</remarks>
public sealed class PlanSerializer : IGrainStorageSerializer
{
    public BinaryData Serialize<T>(T? input) => new(JsonSerializer.SerializeToUtf8Bytes(input));

    public T? Deserialize<T>(BinaryData input) =>
        OldPlan.WithoutTypes(JsonNode.Parse(input.ToMemory().Span)).Deserialize<T>();
}
