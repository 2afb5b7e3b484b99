using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using TimeMachine.Api.Tests.Documents;

namespace TimeMachine.Silo.Tests.Local;

/// <summary>A local node is its own program, and may be compiled with Native AOT. These tests reach the code that
/// depends on reflection or on embedded files.</summary>
[Extended]
public sealed class LocalRestTests : IAsyncLifetime
{
    private readonly string _root = Directory.CreateTempSubdirectory("time-machine-rest-").FullName;
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private LocalApplication _application = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        var data = Path.Combine(_root, "jobs");
        _application = new LocalApplication(data);
        await _application.StartAsync();
        var key = await File.ReadAllTextAsync(Path.Combine(data, "key"), Token);
        _http.BaseAddress = new Uri(_application.Url);
        _http.DefaultRequestHeaders.Authorization = new("Bearer", key.Trim().Split(' ')[^1]);
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await _application.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    public async Task Each_operation_accepts_its_example()
    {
        var forms = SwaggerForm.All(JsonNode.Parse((await SendAsync("GET", "/swagger/v1/swagger.json")).Text)!);

        foreach (var form in forms)
        {
            var (status, text) = await SendAsync(form.Method, form.Path, form.Body);

            // Some examples need a dead job or another node. Each of those errors is one that its operation lists.
            var isRefused = status is 404 or 409 && form.Operation["responses"]![$"{status}"] is not null;
            Assert.True(status is 200 or 201 || isRefused, $"{form.Id}: {status} {text}");
        }

        Assert.InRange(forms.Count, 70, 200);
        Assert.DoesNotContain("Error: ", _application.Log.All);
    }

    [Fact]
    public async Task Fields_and_parameters_keep_their_rules()
    {
        await SendAsync("PUT", "/route/shop/work", """{"type":"pull"}""");
        await SendAsync(
            "PUT", "/schedule/shop/all/a", """{"cron":"0 9 * * *","time_zone":"Asia/Tokyo","route":"work","meta":1}""");

        var patched = await SendAsync("PATCH", "/schedule/shop/all/a", """{"cron":"0 8 * * *"}""");
        var sentBack = await SendAsync("PUT", "/route/shop/work", (await SendAsync("GET", "/route/shop/work")).Text);
        var outOfRange = await SendAsync("PUT", "/route/shop/work", """{"type":"pull","concurrency":-1}""");
        var unknown = await SendAsync("GET", "/count/shop?colour=red");

        Assert.Equal([200, 200, 400, 400], [patched.Status, sentBack.Status, outOfRange.Status, unknown.Status]);
        Assert.Contains("Asia/Tokyo", (await SendAsync("GET", "/schedule/shop/all/a")).Text);
        Assert.Contains("concurrency must be", outOfRange.Text);
        Assert.Contains("collection", unknown.Text);
    }

    [Fact]
    public async Task The_pages_and_the_metrics_are_served()
    {
        Assert.Contains("Time Machine DB", (await SendAsync("GET", "/swagger/index.html")).Text);
        Assert.Contains("swagger.json", (await SendAsync("GET", "/swagger/index.js")).Text);
        Assert.Equal(200, (await SendAsync("GET", "/swagger/swagger-ui-bundle.js")).Status);
        Assert.Equal(200, (await SendAsync("GET", "/console/console.js")).Status);
        Assert.Contains("E002", (await SendAsync("GET", "/errors/E002")).Text);
        Assert.Contains("dotnet_gc_collections", (await SendAsync("GET", "/metrics")).Text);
    }

    private async Task<(int Status, string Text)> SendAsync(string method, string path, string? body = null)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), path);
        request.Content = body is null ? null : new StringContent(body, new MediaTypeHeaderValue("application/json"));
        using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Token);
        var isEndless = response.Content.Headers.ContentType?.MediaType == "text/event-stream";
        return ((int)response.StatusCode, isEndless ? "" : await response.Content.ReadAsStringAsync(Token));
    }
}
