using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Client;

public sealed partial class TimeMachineBuilder
{
    /// <summary>Returns the contract of a job type whose registration names none.</summary>
    [RequiresUnreferencedCode(UsesReflection)]
    [RequiresDynamicCode(UsesReflection)]
    private static JsonTypeInfo<T> JsonOf<T>() => (JsonTypeInfo<T>)JsonSerializerOptions.Web.GetTypeInfo(typeof(T));
}
