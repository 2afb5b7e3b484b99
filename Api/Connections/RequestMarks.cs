namespace TimeMachine.Api.Connections;

/// <summary>Marks a connection as busy while it has a request in progress.</summary>
internal sealed class RequestMarks : IStartupFilter
{
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        app.Use(PassAsync);
        next(app);
    };

    private static async Task PassAsync(HttpContext http, RequestDelegate next)
    {
        var connection = http.Features.Get<InboundConnection>();
        var heads = http.Features.Get<HeadMeter>();
        connection?.BeginRequest();
        heads?.BeginRequest(http);
        try
        {
            await next(http);
        }
        finally
        {
            heads?.EndRequest();
            connection?.EndRequest();
        }
    }
}
