using System.Reflection;
using Microsoft.AspNetCore.Routing.Patterns;
using TimeMachine.Api.Access;
using TimeMachine.Api.Endpoints.Jobs;
using TimeMachine.Api.Endpoints.Schedules;
using TimeMachine.Api.Http;

namespace TimeMachine.Api.Endpoints;

/// <summary>Endpoint metadata: the rules of one operation, derived from its route and its handler's signature.
/// </summary>
internal sealed class Operation
{
    private readonly RoutePattern _pattern;

    public Operation(RouteEndpointBuilder endpoint)
    {
        var metadata = endpoint.Metadata;
        var parameters = metadata.OfType<MethodInfo>().First().GetParameters();
        _pattern = endpoint.RoutePattern;
        Id = metadata.OfType<IEndpointNameMetadata>().Last().EndpointName;
        Method = metadata.OfType<IHttpMethodMetadata>().Last().HttpMethods[0];
        Required = metadata.OfType<RequiredScope>().Single();
        TakesVersion = metadata.OfType<TakesVersionAttribute>().Any();
        PageBytes = metadata.OfType<ReservedPage>().SingleOrDefault()?.Bytes ?? 0;
        Query = [.. parameters.SelectMany(QueryParameter.AllOf)];
        BodyType = parameters.Select(parameter => parameter.ParameterType)
            .SingleOrDefault(type => type.IsAssignableTo(typeof(IJsonBody)));
        Body = BodyType is null ? null : metadata.OfType<BodyAttribute>().Single();
    }

    /// <summary>The name of the endpoint. Metrics, logs and the OpenAPI document use it.</summary>
    public string Id { get; }

    public string Method { get; }

    public RequiredScope Required { get; }

    public ApiScope Scope => Required.Scope;

    public bool TakesVersion { get; }

    public QueryParameter[] Query { get; }

    /// <summary>The memory that is reserved for the response before the handler runs; 0 for none.</summary>
    public int PageBytes { get; }

    public ResponseKind ResponseKind => this switch
    {
        { PageBytes: > 0 } => ResponseKind.Page,
        { Scope: ApiScope.Work } => ResponseKind.Work,
        _ => ResponseKind.Other,
    };

    public Type? BodyType { get; }

    public BodyAttribute? Body { get; }

    public int BodyBytesMax => Body?.BytesMax ?? Limits.BodyBytesMax;

    /// <summary>Whether the body may also be NDJSON.</summary>
    public bool IsBatch => BodyType == typeof(JobBatchRequest);

    public bool IsGathering => BodyType == typeof(GatheringRequest);

    public bool IsScheduleGathering => BodyType == typeof(ScheduleGatheringRequest);

    public bool IsChange =>
        Method != HttpMethods.Get && Scope is ApiScope.Write or ApiScope.Admin or ApiScope.ClusterAdmin;

    /// <summary>The calls of workers have effects too, but need no idempotency key and no precondition.</summary>
    public bool HasEffect => IsChange || Scope == ApiScope.Work;

    public bool IsAudited => IsChange && Scope != ApiScope.Write;

    public bool IsOfCluster => Scope is ApiScope.ClusterRead or ApiScope.ClusterAdmin;

    public string[] Methods => Method == HttpMethods.Get ? [HttpMethods.Get, HttpMethods.Head] : [Method];

    /// <summary>Matches decoded path segments exactly, and returns the route values. Null if they do not match.
    /// </summary>
    public RouteValueDictionary? Match(List<string> segments)
    {
        if (segments.Count != _pattern.PathSegments.Count)
        {
            return null;
        }

        for (var i = 0; i < segments.Count; i++)
        {
            if (_pattern.PathSegments[i].Parts[0] is RoutePatternLiteralPart word && word.Content != segments[i])
            {
                return null;
            }
        }

        var values = new RouteValueDictionary();
        for (var i = 0; i < segments.Count; i++)
        {
            if (_pattern.PathSegments[i].Parts[0] is RoutePatternParameterPart name)
            {
                values[name.Name] = segments[i];
            }
        }

        return values;
    }

    /// <summary>Parses a body into the type that the handler takes. The result is only valid without a refusal.
    /// </summary>
    public object? ReadBody(ReadOnlySpan<byte> body, string? contentType, out ErrorReply? refusal) => IsBatch
        ? JobBatchRequest.Read(body, MediaType.Of(contentType, takesLines: true), out refusal)
        : IsGathering ? GatheringRequest.Read(body, out refusal)
        : IsScheduleGathering ? ScheduleGatheringRequest.Read(body, out refusal)
        : StrictJson.Read(body.IsEmpty && Body!.IsOptional ? "{}"u8 : body, BodyType!, out refusal);
}
