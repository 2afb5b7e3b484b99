using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using TimeMachine.Storage.Legacy;

namespace TimeMachine.Grains.Cluster;

/// <summary>The payload of the plan's row in the SQL database.</summary>
/// <remarks>Format: docs/formats/plan.md.</remarks>
public static partial class PlanRow
{
    public static byte[] Encode<T>(T? state) => JsonSerializer.SerializeToUtf8Bytes(state, typeof(T), RowJson.Default);

    public static T? Decode<T>(ReadOnlySpan<byte> payload) =>
        (T?)OldPlan.WithoutTypes(JsonNode.Parse(payload)).Deserialize(typeof(T), RowJson.Default);

    [JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
    [JsonSerializable(typeof(PlanState))]
    private sealed partial class RowJson : JsonSerializerContext;
}
