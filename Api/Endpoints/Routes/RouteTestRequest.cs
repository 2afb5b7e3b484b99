using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Routes;

/// <summary>A test of a route.</summary>
[DisplayName("a test")]
internal sealed record RouteTestRequest : IJsonBody<RouteTestRequest>, IHasMeta
{
    /// <summary>The body to send. Default: <c>{}</c>.</summary>
    public RawJson Meta { get; set; }
}
