namespace TimeMachine.Api.Endpoints.Routes;

/// <summary>A route to create. Unknown fields are refused. PUT also accepts the fields that only GET returns, and
/// ignores them.</summary>
internal sealed class RouteSpecRequest : RouteRequest, IJsonBody<RouteSpecRequest>;
