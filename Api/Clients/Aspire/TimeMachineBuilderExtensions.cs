using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.TimeMachine;

namespace Aspire.Hosting;

/// <summary>Adds Time Machine DB to an app host.</summary>
public static class TimeMachineBuilderExtensions
{
    /// <summary>Runs one node as a process, with temporary data. A published application gets no node, but the
    /// parameters <c>NAME-urls</c> and <c>NAME-api-key</c> for a cluster that you operate.</summary>
    /// <param name="builder">The app host.</param>
    /// <param name="name">The name of the resource.</param>
    /// <param name="port">The port of REST and the console: 1 to 65,535. By default, a free one.</param>
    /// <exception cref="DistributedApplicationException">The files of the node are missing.</exception>
    public static IResourceBuilder<TimeMachineResource> AddTimeMachine(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, int? port = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        if (port is < 1 or > ushort.MaxValue)
        {
            throw new ArgumentOutOfRangeException(nameof(port), port, "The port must be 1 to 65,535.");
        }

        if (builder.ExecutionContext.IsRunMode)
        {
            return LocalNode.Add(builder, name, port);
        }

        var urls = builder.AddParameter($"{name}-urls")
            .WithDescription("The REST addresses of the nodes or of their load balancer, with commas between.");
        var key = builder.AddParameter($"{name}-api-key", secret: true)
            .WithDescription("An API key of the cluster, for the application's database.");
        var cluster = new TimeMachineResource(name, builder.AppHostDirectory, key.Resource, urls.Resource);
        return builder.AddResource(cluster).ExcludeFromManifest();
    }

    /// <summary>Keeps the jobs of the local node between runs. One node at a time can use the directory.</summary>
    /// <param name="builder">The node.</param>
    /// <param name="path">The directory, absolute or relative to the app host. It is created if necessary.</param>
    public static IResourceBuilder<TimeMachineResource> WithDataDirectory(
        this IResourceBuilder<TimeMachineResource> builder, string path)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        builder.Resource.KeptDirectory = Path.GetFullPath(path, builder.ApplicationBuilder.AppHostDirectory);
        return builder;
    }

    /// <summary>Gives a resource the settings <c>Urls</c> and <c>ApiKey</c>, as environment variables.</summary>
    /// <param name="builder">The resource that uses the cluster.</param>
    /// <param name="source">The cluster.</param>
    /// <param name="section">The section of the settings, which the application passes to its client.</param>
    public static IResourceBuilder<T> WithReference<T>(
        this IResourceBuilder<T> builder, IResourceBuilder<TimeMachineResource> source, string section = "TimeMachine")
        where T : IResourceWithEnvironment
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(source);
        ArgumentException.ThrowIfNullOrWhiteSpace(section);
        var prefix = section.Replace(":", "__", StringComparison.Ordinal);
        return builder.WithReferenceRelationship(source.Resource).WithEnvironment(context =>
        {
            context.EnvironmentVariables[$"{prefix}__Urls"] = source.Resource.Urls;
            context.EnvironmentVariables[$"{prefix}__ApiKey"] = source.Resource.ApiKey;
        });
    }
}
