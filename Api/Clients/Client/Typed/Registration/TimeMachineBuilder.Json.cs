using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.DependencyInjection;

namespace TimeMachine.Client;

public sealed partial class TimeMachineBuilder
{
    /// <summary>Changes how jobs are stored, starting from the web defaults of System.Text.Json.</summary>
    /// <inheritdoc cref="UseJson(JsonSerializerOptions)" path="/remarks|/exception"/>
    [RequiresUnreferencedCode(UsesReflection)]
    [RequiresDynamicCode(UsesReflection)]
    public TimeMachineBuilder UseJson(Action<JsonSerializerOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        var options = new JsonSerializerOptions(JsonSerializerOptions.Web);
        configure(options);
        return UseJson(options);
    }

    /// <summary>Stores jobs with a copy of the application's own options.</summary>
    /// <remarks>The options apply to each type of <c>AddJobType</c> and <c>AddJob</c> that has no contract of its own,
    /// whether it is registered before or after this call. A job that they cannot read is read with the web defaults,
    /// so jobs from before the call was added still arrive.</remarks>
    /// <exception cref="InvalidOperationException">The options are already set.</exception>
    [RequiresUnreferencedCode(UsesReflection)]
    [RequiresDynamicCode(UsesReflection)]
    public TimeMachineBuilder UseJson(JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        if (Registered<JobJson>().Any())
        {
            throw new InvalidOperationException("UseJson was already called. Put all settings into one call.");
        }

        var json = new JobJson(new(options) { WriteIndented = false }, Former: JsonSerializerOptions.Web);
        json.Options.MakeReadOnly(populateMissingResolver: true);
        Services.AddSingleton(json);
        var changed = Registered<DefaultContract>().Select(static contract => contract.DataType).ToHashSet();
        for (var index = 0; index < Services.Count; index++)
        {
            if (Services[index] is { IsKeyedService: false, ImplementationInstance: JobType type }
                && changed.Contains(type.DataType))
            {
                Services[index] = ServiceDescriptor.Singleton(Admit(type.With(json.Options)));
            }
        }

        return this;
    }

    /// <summary>Returns the contract of a job type whose registration names none.</summary>
    [RequiresUnreferencedCode(UsesReflection)]
    [RequiresDynamicCode(UsesReflection)]
    private JsonTypeInfo<T> JsonOf<T>()
    {
        Services.AddSingleton(new DefaultContract(typeof(T)));
        var options = Registered<JobJson>().FirstOrDefault()?.Options ?? JsonSerializerOptions.Web;
        return options.GetTypeInfo<T>();
    }
}

/// <summary>Registered by <see cref="TimeMachineBuilder.UseJson(JsonSerializerOptions)"/>.</summary>
/// <param name="Options">The application's options.</param>
/// <param name="Former">The options that they replace.</param>
internal sealed record JobJson(JsonSerializerOptions Options, JsonSerializerOptions Former);

/// <summary>Registered for each job type that has no contract of its own.</summary>
internal sealed record DefaultContract(Type DataType);
