using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Routes;

/// <summary>The fields of a route to change. <c>null</c> resets a field to its default.</summary>
internal sealed class RoutePatchRequest : RouteRequest, IJsonBody<RoutePatchRequest>
{
    // Only GET returns these fields. They are ignored, so that its response can be sent back.
    [Browsable(false), JsonPropertyOrder(1)]
    public RawJson Db { get; set; }

    [Browsable(false), JsonPropertyOrder(1)]
    public RawJson SecretCount { get; set; }

    [Browsable(false), JsonPropertyOrder(1)]
    public RawJson Version { get; set; }

    [Browsable(false), JsonPropertyOrder(1)]
    public RawJson Deleting { get; set; }
}
