using System.Reflection;
using Microsoft.Extensions.DependencyInjection;

namespace TimeMachine.Client;

/// <summary>A parameter of a handler, or of its constructor, that gets a service.</summary>
internal sealed class ServiceParameter(ParameterInfo parameter)
{
    private readonly Type _type = parameter.ParameterType;
    private readonly object? _key = parameter.GetCustomAttribute<FromKeyedServicesAttribute>()?.Key;

    public object? Resolve(IServiceProvider services)
    {
        if (!parameter.HasDefaultValue)
        {
            return _key is null ? services.GetRequiredService(_type) : services.GetRequiredKeyedService(_type, _key);
        }

        var service = _key is null ? services.GetService(_type) : services.GetKeyedService(_type, _key);
        return service ?? parameter.DefaultValue;
    }

    /// <summary>Returns why the parameter would get no value; null if it gets one. It creates no service.</summary>
    public string? FindProblem(IServiceProvider services)
    {
        // Another container may be unable to tell.
        var isRegistered = _key is null
            ? services.GetService<IServiceProviderIsService>()?.IsService(_type)
            : services.GetService<IServiceProviderIsKeyedService>()?.IsKeyedService(_type, _key);
        if (isRegistered != false || parameter.HasDefaultValue)
        {
            return null;
        }

        var key = _key is null ? "" : $" with the key '{_key}'";
        return $"The parameter '{parameter.Name}' needs the service {_type}{key}, which is not registered.";
    }
}
