namespace Aspire.Hosting.ApplicationModel;

/// <summary>A cluster of Time Machine DB: one local node while the app host runs, and parameters when it is published.
/// </summary>
public sealed class TimeMachineResource : ExecutableResource
{
    internal const string RestEndpoint = "http";

    private readonly ParameterResource? _publishedUrls;

    internal TimeMachineResource(string name, string directory, ParameterResource apiKey, ParameterResource? urls)
        : base(name, "dotnet", directory)
    {
        ApiKey = apiKey;
        _publishedUrls = urls;
    }

    /// <summary>The REST addresses of the cluster, with commas between.</summary>
    public ReferenceExpression Urls => _publishedUrls is null
        ? ReferenceExpression.Create($"{new EndpointReference(this, RestEndpoint)}")
        : ReferenceExpression.Create($"{_publishedUrls}");

    /// <summary>The API key. That of the local node has all scopes.</summary>
    public ParameterResource ApiKey { get; }

    /// <summary>The full path of the data to keep; null for temporary data.</summary>
    internal string? KeptDirectory { get; set; }
}
