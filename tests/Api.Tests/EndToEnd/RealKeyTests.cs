using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using TimeMachine.Api.Tests.Access;
using TimeMachine.Api.Tests.Hosting;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Tests.Cluster;

namespace TimeMachine.Api.Tests.EndToEnd;

/// <summary>Stored keys on three real nodes, each with its REST interface, and in a REST process beside them.</summary>
public sealed class RealKeyTests : IAsyncLifetime
{
    private readonly FixedClock _clock = new();
    private readonly HttpClient _client = new();
    private readonly List<WebApplication> _nodes = [];
    private SiloCluster? _silos;
    private WebApplication? _process;

    public async ValueTask InitializeAsync()
    {
        _silos = await SiloCluster.StartAsync(nodeCount: 3);
        foreach (var silo in _silos.Services)
        {
            _nodes.Add(await StartAsync(silo.GetRequiredService<IGrainFactory>(), services =>
                services.AddSingleton<IKeySource>(new KeysOf(silo.GetRequiredService<INode>()))));
        }

        _process = await StartAsync(_silos.Client, services => services.AddSingleton<TimeProvider>(_clock));
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        foreach (var app in _nodes.Append(_process).OfType<WebApplication>())
        {
            await app.DisposeAsync();
        }

        if (_silos is not null)
        {
            await _silos.DisposeAsync();
        }
    }

    [Fact]
    public async Task A_key_works_everywhere_when_its_creation_is_answered_and_nowhere_when_its_delete_is()
    {
        var created = await SendAsync(
            _nodes[0], "POST", "/key", Keys.All, """{"name":"till","scopes":["read:shop"]}""");
        Assert.Equal(201, created.Status);
        var (id, key) = ((string)created.Json["id"]!, (string)created.Json["key"]!);
        Assert.Equal([200, 200, 200, 200], await StatusesAsync(key));

        var deleted = await SendAsync(_nodes[1], "DELETE", "/key/" + id, Keys.All);
        _clock.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(200, deleted.Status);
        Assert.Equal([401, 401, 401, 401], await StatusesAsync(key));
    }

    private async Task<IEnumerable<int>> StatusesAsync(string key)
    {
        var statuses = new List<int>();
        foreach (var app in _nodes.Append(_process!))
        {
            statuses.Add((await SendAsync(app, "GET", "/route/shop", key)).Status);
        }

        return statuses;
    }

    /// <summary>Sends a request; one that is told to come again comes again.</summary>
    private async Task<ApiAnswer> SendAsync(
        WebApplication app, string method, string path, string key, string? body = null)
    {
        for (var poll = new Poll(); ;)
        {
            using var request = new HttpRequestMessage(new HttpMethod(method), new Uri(app.Urls.First() + path));
            request.Headers.Add("Authorization", "Bearer " + key);
            request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, ApiHost.Json);
            using var response = await _client.SendAsync(request);
            var answer = await ApiAnswer.ReadAsync(response);
            if (answer.Status != 503)
            {
                return answer;
            }

            await poll.PauseAsync(answer.Text);
        }
    }

    private static async Task<WebApplication> StartAsync(IGrainFactory grains, Action<IServiceCollection> addMore)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddSingleton(grains);
        addMore(builder.Services);
        builder.Services.AddTimeMachineApi(Keys.Options());
        var app = builder.Build();
        app.MapTimeMachine();
        await app.StartAsync();
        return app;
    }

    private sealed class KeysOf(INode node) : IKeySource
    {
        public ValueTask<StoredKeys?> FindAsync(byte[] sha256) => ValueTask.FromResult(node.FindKey(sha256));
    }
}
