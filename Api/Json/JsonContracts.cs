using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Api.Json;

/// <summary>The serializer's overloads that take a contract work with Native AOT. Those with options do not.</summary>
internal static class JsonContracts
{
    public static JsonTypeInfo<T> For<T>(this JsonSerializerOptions options) =>
        (JsonTypeInfo<T>)options.GetTypeInfo(typeof(T));
}
