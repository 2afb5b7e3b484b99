using System.Reflection;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Aspire.Hosting.TimeMachine;

/// <summary>Describes the process of a node to Aspire, which starts and stops it.</summary>
internal static class LocalNode
{
    private const string PathProperty = "TimeMachineNodePath";

    public static IResourceBuilder<TimeMachineResource> Add(
        IDistributedApplicationBuilder builder, string name, int? port)
    {
        var program = FindProgram(builder.AppHostAssembly);

        // The published key has another name. Otherwise a deployment would take this one from the user secrets.
        var generated = new GenerateParameterDefault { MinLength = 32, Special = false };
        var key = ParameterResourceBuilderExtensions.CreateGeneratedParameter(
            builder, $"{name}-local-key", secret: true, generated);
        var resource = new TimeMachineResource(name, Path.GetDirectoryName(program)!, key, urls: null);
        var node = builder.AddResource(resource);
        builder.AddResource(key).WithParentRelationship(resource);

        builder.Services.TryAddSingleton<TemporaryDirectory>();
        builder.Services.AddHealthChecks().AddCheck($"{name}-ready", new NodeHealthCheck(resource));
        AddPort(node, TimeMachineResource.RestEndpoint, "RESTPORT", port);
        AddPort(node, "silo", "SILOPORT", port: null);
        AddPort(node, "gateway", "GATEWAYPORT", port: null);
        return node.WithArgs(program)
            .WithHealthCheck($"{name}-ready")
            .WithUrlForEndpoint(
                TimeMachineResource.RestEndpoint, _ => new() { Url = "/console", DisplayText = "Console" })
            .WithIconName("CalendarClock")
            .WithOtlpExporter()
            .WithEnvironment(context => NodeVariables.AddTo(context, resource));
    }

    /// <summary>Returns the path that the package's targets have written into the app host.</summary>
    /// <exception cref="DistributedApplicationException">There is no path, or no such file.</exception>
    public static string FindProgram(Assembly? appHost)
    {
        var path = appHost?.GetCustomAttributes<AssemblyMetadataAttribute>()
            .FirstOrDefault(static metadata => metadata.Key == PathProperty)?.Value;
        if (path is null)
        {
            throw new DistributedApplicationException(
                "The app host does not know where the node of Time Machine DB is. Add the package "
                + "TimeMachine.Aspire.Hosting to the app host's own project, and do not exclude its build assets.");
        }

        return File.Exists(path) ? path : throw new DistributedApplicationException(
            $"The node of Time Machine DB is missing: {path}. Restore and build the app host on this machine. "
            + $"If you have set the property {PathProperty}, correct it.");
    }

    // A node tells Orleans its own ports, so a proxy in front of them would not be used.
    private static void AddPort(IResourceBuilder<TimeMachineResource> node, string name, string setting, int? port)
    {
        var scheme = name == TimeMachineResource.RestEndpoint ? "http" : "tcp";
        node.WithEndpoint(port, scheme: scheme, name: name, env: $"TIMEMACHINE_LISTEN__{setting}", isProxied: false)
            .WithEndpoint(name, static endpoint => endpoint.TargetHost = NodeVariables.Loopback)
            .WithUrlForEndpoint(name, static url => url.DisplayLocation = UrlDisplayLocation.DetailsOnly);
    }
}
