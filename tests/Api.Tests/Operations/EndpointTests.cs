using System.Collections.Concurrent;
using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Reflection;
using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using TimeMachine.Api.Tests.Documents;
using TimeMachine.Api.Tests.Hosting;

namespace TimeMachine.Api.Tests.Operations;

/// <summary>ASP.NET sees each operation as an endpoint, so the framework's features apply to it.</summary>
public sealed class EndpointTests
{
    [Fact]
    public async Task Each_documented_operation_is_its_own_named_endpoint()
    {
        await using var host = await ApiHost.StartAsync();
        var document = (await host.SendAsync("GET", "/swagger/v1/swagger.json")).Json;

        var endpoints = host.Endpoints.OfType<RouteEndpoint>().Where(endpoint => NameOf(endpoint) is not null).ToList();

        Assert.Equal(
            SwaggerForm.All(document).Select(form => (form.Id, form.Method)).Order(),
            endpoints.Select(endpoint =>
                (NameOf(endpoint)!, endpoint.Metadata.GetRequiredMetadata<IHttpMethodMetadata>().HttpMethods[0]))
                .Order());
        Assert.Equal(
            document["paths"]!.AsObject().Select(path => path.Key),
            endpoints.Select(endpoint => endpoint.RoutePattern.RawText).Distinct());
    }

    [Fact]
    public async Task Every_request_type_has_what_the_strict_reader_needs()
    {
        await using var host = await ApiHost.StartAsync();

        var bodies = host.Endpoints.Where(endpoint => NameOf(endpoint) is not null)
            .SelectMany(endpoint => endpoint.Metadata.GetRequiredMetadata<MethodInfo>().GetParameters())
            .Where(parameter => !parameter.IsDefined(typeof(AsParametersAttribute)))
            .Select(parameter => parameter.ParameterType)
            .Where(type => type.Assembly == typeof(ApiOptions).Assembly && type.Name != "ApiCall").ToList();

        Assert.NotEmpty(bodies);
        Assert.All(bodies, type => Assert.NotNull(type.GetInterface("IJsonBody`1")));
        Assert.All(
            bodies.Where(type => type.Name is not ("JobBatchRequest" or "GatheringRequest")
                && type.Name != "ScheduleGatheringRequest"),
            type => Assert.NotNull(type.GetCustomAttribute<DisplayNameAttribute>()));
        Assert.All(
            bodies.SelectMany(type => type.GetProperties()).Where(field => field.IsDefined(typeof(RangeAttribute))),
            field => Assert.Equal(typeof(long?), field.PropertyType));
    }

    [Theory]
    [InlineData("GET", "/job/shop/timeouts/a", "getJob shop a")]
    [InlineData("HEAD", "/job/shop/timeouts/batch", "getJob shop batch")]
    [InlineData("GET", "/job/a%2Fb/timeouts/a%252Fb", "getJob a/b a%2Fb")]
    [InlineData("GET", "/job/Shop/timeouts/A", "getJob Shop A")]
    [InlineData("GET", "/job/other/../shop", "getJob other shop")]
    [InlineData("GET", "/job/shop/timeouts/", "getJob shop ")]
    [InlineData("GET", "/route/other/../../job/shop/timeouts", "none  ")]
    [InlineData("POST", "/job/shop/timeouts/BATCH", "none  ")]
    [InlineData("GET", "/cluster/", "none  ")]
    public async Task Middleware_sees_the_endpoint_and_the_names_that_the_client_sent(
        string method, string path, string expected)
    {
        var seen = new ConcurrentQueue<string>();
        await using var host = await ApiHost.StartEmptyAsync(configure: (app, _) => app.Use((http, next) =>
        {
            var names = http.Request.RouteValues;
            seen.Enqueue($"{NameOf(http.GetEndpoint()!) ?? "none"} {names["db"]} {names["id"]}");
            return next(http);
        }));

        await host.SendAsync(method, path);

        Assert.Equal([expected], seen);
    }

    [Fact]
    public async Task An_endpoint_filter_sees_the_arguments_of_a_handler_and_can_refuse()
    {
        await using var host = await ApiHost.StartEmptyAsync(configure: (_, operations) =>
            operations.AddEndpointFilter((call, next) =>
                call.Arguments.Contains("a/b") ? ValueTask.FromResult<object?>(Results.StatusCode(418)) : next(call)));

        var refused = await host.SendAsync("GET", "/route/a%2Fb");
        var served = await host.SendAsync("GET", "/route/shop");

        Assert.Equal((418, 200), (refused.Status, served.Status));
    }

    [Fact]
    public async Task A_rate_limit_applies_to_an_operation_however_its_path_is_written()
    {
        var once = new FixedWindowRateLimiterOptions { PermitLimit = 1, Window = TimeSpan.FromDays(1) };
        await using var host = await ApiHost.StartEmptyAsync(
            addMore: services => services.AddRateLimiter(limiter => limiter.AddPolicy(
                "once", http => RateLimitPartition.GetFixedWindowLimiter(NameOf(http.GetEndpoint()!), _ => once))),
            configure: (app, operations) =>
            {
                app.UseRateLimiter();
                operations.RequireRateLimiting("once");
            });

        var first = await host.SendAsync("GET", "/route/shop");
        var second = await host.SendAsync("GET", "/%72oute/Shop");
        var other = await host.SendAsync("GET", "/livez");

        Assert.Equal((200, 503, 200), (first.Status, second.Status, other.Status));
    }

    private static string? NameOf(Endpoint endpoint) =>
        endpoint.Metadata.GetMetadata<IEndpointNameMetadata>()?.EndpointName;
}
