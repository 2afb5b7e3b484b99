using System.Net;
using TimeMachine.Chaos.Tests;
using TimeMachine.Client;
using TimeMachine.Silo.Tests.Documents;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Deploy;

/// <summary>A real nginx with the configuration of the manual, in front of a real node.</summary>
[Extended]
public sealed class ProxyTests(TutorialNode node) : IClassFixture<TutorialNode>, IAsyncLifetime
{
    private const string Nginx = "/usr/sbin/nginx";
    private const string Decoding = "location /decoding/ { proxy_pass http://time_machine/; }";
    private readonly string _home = Directory.CreateTempSubdirectory("time-machine-nginx-").FullName;
    private readonly Uri _url = new($"http://127.0.0.1:{FreePorts.First()}/tm/");
    private readonly HttpClient _http = new();
    private TimeMachineClient? _client;
    private ChildProcess? _nginx;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        Suite.Require(File.Exists(Nginx), "Debian's package nginx is not installed.");
        var site = (await File.ReadAllTextAsync(Path.Combine(Repository.Root, "deploy/nginx/time-machine.conf")))
            .Replace("gzip on;", "gzip on; " + Decoding, StringComparison.Ordinal)
            .Replace("127.0.0.1:8001", node.Url.Authority, StringComparison.Ordinal)
            .Replace("127.0.0.1:8080", _url.Authority, StringComparison.Ordinal);
        await File.WriteAllTextAsync(Path.Combine(_home, "nginx.conf"), $$"""
            daemon off; master_process off; pid pid; error_log stderr; events {}
            http {
                access_log off; client_body_temp_path a; proxy_temp_path b;
                fastcgi_temp_path c; uwsgi_temp_path d; scgi_temp_path e;
                {{site}}
            }
            """);
        _nginx = new ChildProcess(Nginx, ["-p", _home, "-c", "nginx.conf"], new Dictionary<string, string>());
        using var probe = new NodeProbe($"http://{_url.Authority}");
        await probe.WaitForAsync("/tm/livez", () => _nginx.HasEnded);
        _client = new TimeMachineClient(new() { Urls = { $"{_url}" }, RetryFor = TimeSpan.FromMinutes(5) });
        await _client.Routes().PutAsync("work", RouteSpec.ForWorkers);
    }

    public async ValueTask DisposeAsync()
    {
        await (_nginx?.KillTreeAsync() ?? Task.CompletedTask);
        _nginx?.Dispose();
        _client?.Dispose();
        _http.Dispose();
        Directory.Delete(_home, recursive: true);
    }

    [Fact]
    public async Task An_id_with_slashes_and_dots_addresses_only_its_own_job()
    {
        var jobs = _client!.Jobs("odd");
        await CreateAsync("odd", "x");

        foreach (var id in (string[])["y/../x", "./x", "/x", "x/", "x?a", "%78", "order/42"])
        {
            await CreateAsync("odd", id);

            Assert.Equal(id, (await jobs.GetAsync(id, Token))!.Id);
            Assert.Equal(CancelOutcome.Won, await jobs.CancelAsync(id, cancellationToken: Token));
        }

        Assert.Equal(JobState.Scheduled, (await jobs.GetAsync("x", Token))!.State);
    }

    [Fact]
    public async Task A_proxy_that_decodes_paths_is_named_and_no_other_job_is_cancelled()
    {
        using var client = new TimeMachineClient(new TimeMachineOptions { Urls = { $"{new Uri(_url, "/decoding")}" } });
        var jobs = client.Jobs("decoded");
        await CreateAsync("decoded", "x");

        foreach (var id in (string[])["y/../x", "./x", "/x", "x/run", "order/42"])
        {
            var error =
                await Assert.ThrowsAnyAsync<TimeMachineException>(() => jobs.CancelAsync(id, cancellationToken: Token));

            Assert.Contains("A proxy must", error.Message, StringComparison.Ordinal);
        }

        Assert.Equal(JobState.Scheduled, (await jobs.GetAsync("x", Token))!.State);
    }

    [Fact]
    public async Task The_tag_of_a_compressed_response_matches_only_its_version()
    {
        await CreateAsync("tags", "a");
        var job = new Uri(_url, "job/default/tags/a");
        _http.DefaultRequestHeaders.AcceptEncoding.ParseAdd("gzip");
        using var read = await _http.GetAsync(job, Token);

        Assert.True(read.Headers.ETag!.IsWeak);
        Assert.Equal(HttpStatusCode.PreconditionFailed, await CancelAsync("W/\"1\""));
        Assert.Equal(HttpStatusCode.OK, await CancelAsync($"{read.Headers.ETag}"));

        async Task<HttpStatusCode> CancelAsync(string tag)
        {
            using var request = new HttpRequestMessage(HttpMethod.Delete, job) { Headers = { { "If-Match", tag } } };
            using var response = await _http.SendAsync(request, Token);
            return response.StatusCode;
        }
    }

    [Fact]
    public async Task A_token_of_the_greatest_length_reaches_the_node()
    {
        _http.DefaultRequestHeaders.Authorization = new("Bearer", "eyJ.e30.".PadRight(16 * 1024, 'a'));

        using var direct = await _http.GetAsync(new Uri(node.Url, "whoami"), Token);
        using var proxied = await _http.GetAsync(new Uri(_url, "whoami"), Token);

        Assert.Equal(direct.StatusCode, proxied.StatusCode);
        Assert.Equal(direct.Content.Headers.ContentType, proxied.Content.Headers.ContentType);
    }

    [Fact]
    public async Task Names_of_the_greatest_length_reach_the_node()
    {
        var name = string.Concat(Enumerable.Repeat("%F0%9F%98%80", 256));
        using var route = JsonContent.Create(new { type = "pull" });
        using var job = JsonContent.Create(new { route = "work", delay_ms = 86_400_000 });
        using var prepared = await _http.PutAsync(new Uri(_url, $"route/{name}/work"), route, Token);

        using var created = await _http.PutAsync(new Uri(_url, $"job/{name}/{name}/{name}"), job, Token);

        Assert.Equal(HttpStatusCode.Created, created.StatusCode);
    }

    [Theory]
    [InlineData("", "/tm/console/")]
    [InlineData("swagger", "/tm/swagger/index.html")]
    public async Task A_browser_stays_under_the_prefix(string path, string page)
    {
        _http.DefaultRequestHeaders.Accept.ParseAdd("text/html");

        using var response = await _http.GetAsync(new Uri(_url, path), Token);

        Assert.Equal(page, response.EnsureSuccessStatusCode().RequestMessage!.RequestUri!.AbsolutePath);
    }

    private Task<JobChange> CreateAsync(string collection, string id) => _client!.Jobs(collection).CreateAsync(
        new JobSpec { Id = id, Route = "work", Delay = TimeSpan.FromDays(1), Meta = "1" }, cancellationToken: Token);
}
