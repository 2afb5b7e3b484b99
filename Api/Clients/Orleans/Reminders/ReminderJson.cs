using System.Text.Json.Serialization;

namespace TimeMachine.Orleans;

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(ReminderMeta.Envelope))]
internal sealed partial class ReminderJson : JsonSerializerContext;
