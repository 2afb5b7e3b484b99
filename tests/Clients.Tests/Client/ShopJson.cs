using System.Text.Json.Serialization;

namespace TimeMachine.Clients.Tests.Client;

[JsonSerializable(typeof(PaymentTimeout))]
internal sealed partial class ShopJson : JsonSerializerContext;
