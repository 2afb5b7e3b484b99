using System.Globalization;
using System.Reflection;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.Metadata;
using TimeMachine.Api.Access;
using TimeMachine.Api.Http;

namespace TimeMachine.Api.Endpoints;

/// <summary>The result of a handler: a JSON body with status 200 or 201, or an error. It is reduced for a key that
/// may not read the database.</summary>
internal sealed class ApiResult<T>(T body, ErrorReply? error = null, bool isNew = false)
    : IResult, IEndpointMetadataProvider
{
    public T Body => body;

    public ErrorReply? Error => error;

    public bool IsNew => isNew;

    public static implicit operator ApiResult<T>(ErrorReply error) => new(default!, error);

    public static void PopulateMetadata(MethodInfo method, EndpointBuilder builder) =>
        builder.Metadata.Add(new ProducesResponseTypeMetadata(StatusCodes.Status200OK, typeof(T), [MediaType.Json]));

    public Task ExecuteAsync(HttpContext httpContext)
    {
        if (error is not null && httpContext.Features.Get<VersionSearch>()?.ContinuesAfter(error) == true)
        {
            return Task.CompletedTask;
        }

        if (error is not null)
        {
            httpContext.Response.WriteProblem(MayRead(httpContext) ? error : WithoutReadAttribute.Reduce(error));
            return Task.CompletedTask;
        }

        var status = isNew ? StatusCodes.Status201Created : StatusCodes.Status200OK;
        if (httpContext.GetEndpoint()?.Metadata.GetMetadata<WithoutReadAttribute>() is { } shown
            && !MayRead(httpContext))
        {
            httpContext.Response.WriteJson(status, shown.Reduce(body, ApiJson.Strict), ApiJson.Strict, MediaType.Json);
        }
        else if (!httpContext.Features.GetRequiredFeature<ApiCall>().Response
            .TryWrite(httpContext.Response, status, body, ApiJson.Strict))
        {
            httpContext.Response.WriteProblem(Refusals.TooManyResponses);
            return Task.CompletedTask;
        }

        if (body is IVersioned)
        {
            var version = ((IVersioned)body).Version;
            httpContext.Response.Headers.ETag = string.Create(CultureInfo.InvariantCulture, $"\"{version}\"");
        }

        return Task.CompletedTask;
    }

    private static bool MayRead(HttpContext http) => http.Request.RouteValues["db"] is not string database
        || http.Features.Get<ApiCall>()?.MayRead(database) == true;
}

/// <summary>A response body whose version is also sent as the ETag.</summary>
internal interface IVersioned
{
    public long Version { get; }
}
