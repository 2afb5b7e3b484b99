using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using TimeMachine.Clients.Tests.Client;

namespace TimeMachine.Clients.Tests.MappedConsole;

/// <summary>An application on a real port that maps the console. A cookie names the user, whose name is also the role.
/// </summary>
internal sealed class ConsoleApplication : IAsyncDisposable
{
    public const string Key = "the-key-of-the-application";
    public const string Operator = "operator";
    public const string Viewer = "viewer";
    public const string Customer = "customer";

    private static readonly UriCreationOptions Verbatim = new() { DangerousDisablePathAndQueryCanonicalization = true };

    private readonly HttpClient _browser = new(new SocketsHttpHandler { UseCookies = false, AllowAutoRedirect = false })
    {
        Timeout = TimeSpan.FromMinutes(5),
    };

    private readonly FaultyNetwork _network = new();

    private ConsoleApplication(
        TimeMachineTestServer cluster, Action<TimeMachineOptions>? configure, Action<IServiceCollection>? addServices)
    {
        Cluster = cluster;
        _network.Before = NoteAsync;
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        builder.Services.AddRouting().AddLogging().AddCors();
        builder.Services.AddOutputCache(cache => cache.AddBasePolicy(policy => policy.Cache()));
        NamedUsers.AddTo(builder.Services);
        builder.Services.AddAuthorizationBuilder()
            .AddPolicy("staff", policy => policy.RequireRole(Operator, Viewer))
            .AddPolicy("anybody", policy => policy.RequireAssertion(_ => true))
            .AddPolicy("operators", policy => policy.RequireRole(Operator));
        builder.Services.AddTimeMachine(options =>
        {
            options.Urls.Add(cluster.Url);
            options.ApiKey = Key;
            options.Database = "shop";
            options.RunsJobs = false;
            options.Handler = _network;
            options.TryTimeout = TimeSpan.FromMinutes(5);
            configure?.Invoke(options);
        });
        addServices?.Invoke(builder.Services);
        App = builder.Build();
    }

    public TimeMachineTestServer Cluster { get; }

    public WebApplication App { get; }

    /// <summary>The requests that the application has sent to a node.</summary>
    public ConcurrentQueue<HttpRequestMessage> Forwarded { get; } = new();

    public string Url => App.Urls.Single();

    /// <summary>By default, the console is at /admin/jobs. Staff may read, and operators may change.</summary>
    public static async Task<ConsoleApplication> StartAsync(
        Action<TimeMachineOptions>? configure = null, Action<WebApplication>? map = null)
    {
        var application = await CreateAsync(configure);
        map ??= app => app.MapTimeMachineConsole("/admin/jobs", "staff", new() { WritePolicy = "operators" });
        map(application.App);
        await application.App.StartAsync();
        return application;
    }

    public static async Task<ConsoleApplication> CreateAsync(
        Action<TimeMachineOptions>? configure = null, Action<IServiceCollection>? addServices = null) =>
        new(await TimeMachineTestServer.StartAsync(), configure, addServices);

    /// <summary>Returns a request whose path is sent exactly as it is written.</summary>
    public HttpRequestMessage RequestOf(string? user, string method, string path, string? json = null)
    {
        var request = new HttpRequestMessage(HttpMethod.Parse(method), new Uri(Url + path, Verbatim));
        request.Content = json is null ? null : new StringContent(json, Encoding.UTF8, "application/json");
        if (user is not null)
        {
            request.Headers.Add("Cookie", $"user={user}");
        }

        return request;
    }

    public Task<HttpResponseMessage> OpenAsync(HttpRequestMessage request) =>
        _browser.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);

    /// <param name="user">Null for a stranger.</param>
    /// <param name="line">The method and the path, such as <c>GET /admin/jobs</c>.</param>
    /// <param name="json">The body; null for none.</param>
    /// <param name="headers">Lines such as <c>Origin: null</c>.</param>
    public async Task<Reply> SendAsync(string? user, string line, string? json = null, params string[] headers)
    {
        using var request = RequestOf(user, line.Split(' ')[0], line.Split(' ')[1], json);
        foreach (var header in headers.Select(header => header.Split(": ", 2)))
        {
            Assert.True(request.Headers.TryAddWithoutValidation(header[0], header[1]));
        }

        using var response = await OpenAsync(request);
        var body = await response.Content.ReadAsStringAsync();
        return new Reply((int)response.StatusCode, body, $"{response.Headers}{response.Content.Headers}");
    }

    /// <summary>Sends a request such as <c>GET job/shop</c> to the console's operations.</summary>
    public Task<Reply> CallAsync(string? user, string line, string? json = null, params string[] headers) =>
        SendAsync(user, line.Replace(" ", " /admin/jobs/api/", StringComparison.Ordinal), json, headers);

    /// <summary>Stores a job in the collection <c>mail</c>, past the console.</summary>
    public async Task StoreAsync(string database, string id)
    {
        var route = """{"type":"pull"}""";
        await Cluster.Client.SendAsync(new(HttpMethod.Put, RestPath.Of("route", database, "mail"), route));
        var job = """{"route":"mail","delay_ms":60000,"meta":1}""";
        await Cluster.Client.SendAsync(new(HttpMethod.Put, RestPath.Of("job", database, "mail", id), job));
    }

    public async Task<bool> HasAsync(string database, string id) =>
        await Cluster.Client.Jobs("mail", database).GetAsync(id) is { State: JobState.Scheduled };

    public async ValueTask DisposeAsync()
    {
        _browser.Dispose();
        await App.StopAsync();
        await App.DisposeAsync();
        _network.Dispose();
        await Cluster.DisposeAsync();
    }

    private Task NoteAsync(HttpRequestMessage request)
    {
        Forwarded.Enqueue(request);
        return Task.CompletedTask;
    }
}

internal sealed record Reply(int Status, string Body, string Headers)
{
    public JsonNode Json => JsonNode.Parse(Body)!;

    public string? Code => (string?)Json["code"];
}
