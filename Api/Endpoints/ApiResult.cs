using System.Globalization;
using System.Reflection;
using Microsoft.AspNetCore.Http.Metadata;
using TimeMachine.Api.Http;

namespace TimeMachine.Api.Endpoints;

/// <summary>The result of a handler: a JSON body with status 200 or 201, or an error.</summary>
internal sealed class ApiResult<T>(T body, ErrorReply? error = null, bool isNew = false)
    : IResult, IEndpointMetadataProvider
{
    public static implicit operator ApiResult<T>(ErrorReply error) => new(default!, error);

    public static void PopulateMetadata(MethodInfo method, EndpointBuilder builder) =>
        builder.Metadata.Add(new ProducesResponseTypeMetadata(StatusCodes.Status200OK, typeof(T), [MediaType.Json]));

    public Task ExecuteAsync(HttpContext httpContext)
    {
        if (error is not null)
        {
            httpContext.Response.WriteProblem(error);
            return Task.CompletedTask;
        }

        httpContext.Response.WriteJson(isNew ? StatusCodes.Status201Created : StatusCodes.Status200OK, body);
        if (body is IVersioned)
        {
            var version = ((IVersioned)body).Version;
            httpContext.Response.Headers.ETag = string.Create(CultureInfo.InvariantCulture, $"\"{version}\"");
        }

        return Task.CompletedTask;
    }
}

/// <summary>A response body whose version is also sent as the ETag.</summary>
internal interface IVersioned
{
    public long Version { get; }
}
