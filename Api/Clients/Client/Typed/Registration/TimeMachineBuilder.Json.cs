using System.Diagnostics.CodeAnalysis;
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

        var json = new JobJson(new(options) { WriteIndented = false });
        json.Options.MakeReadOnly(populateMissingResolver: true);
        Services.AddSingleton(json);
        return this;
    }
}

/// <summary>Registered by <see cref="TimeMachineBuilder.UseJson(JsonSerializerOptions)"/>.</summary>
internal sealed record JobJson(JsonSerializerOptions Options);
