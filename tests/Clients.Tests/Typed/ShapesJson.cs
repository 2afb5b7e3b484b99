using System.Text.Json.Serialization;

namespace TimeMachine.Clients.Tests.Typed;

[JsonSerializable(typeof(Positional<int>))]
[JsonSerializable(typeof(Small<int>))]
[JsonSerializable(typeof(Settable<int>))]
[JsonSerializable(typeof(Constructed<int>))]
[JsonSerializable(typeof(WithField<int>))]
[JsonSerializable(typeof(WithGetOnlyList<int>))]
[JsonSerializable(typeof(WithPrivateSetter<int>))]
[JsonSerializable(typeof(WithPrivateField<int>))]
[JsonSerializable(typeof(Positional<Post>))]
[JsonSerializable(typeof(Positional<Payment>))]
internal sealed partial class ShapesJson : JsonSerializerContext;
