namespace TimeMachine.Api;

/// <summary>The result of mapping the REST interface. Conventions apply to its operations. Further endpoints are added
/// to the application; map them there directly, because this use is deprecated.</summary>
public sealed class MappedTimeMachine(IEndpointRouteBuilder application, IEndpointConventionBuilder operations)
    : IEndpointConventionBuilder, IEndpointRouteBuilder
{
    IServiceProvider IEndpointRouteBuilder.ServiceProvider => application.ServiceProvider;

    ICollection<EndpointDataSource> IEndpointRouteBuilder.DataSources => application.DataSources;

    IApplicationBuilder IEndpointRouteBuilder.CreateApplicationBuilder() => application.CreateApplicationBuilder();

    /// <inheritdoc/>
    public void Add(Action<EndpointBuilder> convention) => operations.Add(convention);

    /// <inheritdoc/>
    public void Finally(Action<EndpointBuilder> finallyConvention) => operations.Finally(finallyConvention);
}
