using System.Text.Json.Serialization;

namespace TimeMachine.Grains.Offline;

/// <summary>The JSON of the plan's files. Reflection would delay each start.</summary>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(ClusterCopy))]
[JsonSerializable(typeof(PlanRecord))]
internal sealed partial class PlanJson : JsonSerializerContext;
