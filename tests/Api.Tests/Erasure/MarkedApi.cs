using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using TimeMachine.Api.Tests.Hosting;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Sealing;
using TimeMachine.Testing.Node;

namespace TimeMachine.Api.Tests.Erasure;

/// <summary>The REST interface in front of a <see cref="DiskCluster"/>. It notes the fields that carry markers.
/// </summary>
internal sealed class MarkedApi : IAsyncDisposable
{
    private readonly HttpClient _client = new() { Timeout = Timeout.InfiniteTimeSpan };
    private readonly WebApplication _app;

    private MarkedApi(int nodeCount, int seed)
    {
        Cluster = new DiskCluster(nodeCount, (ulong)seed);
        Markers = new Markers(seed);
        Fields = new WritableFields(Markers);
        var time = Cluster.Time;
        var seal = new RouteSeal([new byte[32]]);
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddSingleton<TimeProvider>(time);
        builder.Services.AddSingleton(LocalGrains.Create(
            new DiskFront(Cluster), new WorkerRoster(time), new RecordingSender(seal, time), seal, time));
        builder.Services.AddTimeMachineApi(new ApiOptions { AllowAnonymous = true });
        _app = builder.Build();
        _app.MapTimeMachine();
    }

    public DiskCluster Cluster { get; }

    public Markers Markers { get; }

    public WritableFields Fields { get; }

    public static async Task<MarkedApi> StartAsync(int nodeCount, int seed)
    {
        var api = new MarkedApi(nodeCount, seed);
        await api._app.StartAsync();
        return api;
    }

    /// <summary>Lists the markers in the files of all nodes.</summary>
    public SortedSet<string> FindMarkers() => new(Cluster.Nodes.SelectMany(Markers.FindIn), StringComparer.Ordinal);

    /// <summary>Sends a request that must succeed. Each <c>~</c> in it becomes the stem of the markers.</summary>
    public async Task<JsonNode> OkAsync(string line, string? body = null, params (string Name, string Value)[] headers)
    {
        var (method, target) = (line.Split(' ')[0], Marked(line.Split(' ')[1]));
        body = body is null ? null : Marked(body);
        headers = [.. headers.Select(header => (header.Name, Marked(header.Value)))];

        var answer = await SendAsync(method, target, body, headers);

        Assert.True(answer.Status is >= 200 and < 300, $"{line}: {answer.Text}");
        Assert.DoesNotContain("\"code\":\"E", answer.Text, StringComparison.Ordinal);
        Fields.Note(method, target, body, headers);
        return answer.Body.Length == 0 ? new JsonObject() : answer.Json;
    }

    /// <summary>Sends a request that must be refused, and returns the text of the response.</summary>
    public async Task<string> RefusalAsync(string line, string? body = null)
    {
        var answer = await SendAsync(line.Split(' ')[0], Marked(line.Split(' ')[1]), body, []);

        Assert.True(answer.Status >= 400, $"{line}: {answer.Text}");
        return answer.Text;
    }

    /// <summary>Lets time pass until the finished jobs of a database are gone. Their retention must be short.
    /// </summary>
    public async Task AwaitRetentionAsync(string database)
    {
        for (var minutes = 0; (await OkAsync($"GET /job/{database}"))["jobs"]!.AsArray() is [var job, ..]; minutes++)
        {
            Assert.True(minutes < 60, $"A job remains: {job!.ToJsonString()}");
            Cluster.Skip(TimeSpan.FromMinutes(1));
        }
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _app.DisposeAsync();
        Cluster.Dispose();
    }

    private string Marked(string text) => text.Replace("~", Markers.Stem, StringComparison.Ordinal);

    private async Task<ApiAnswer> SendAsync(
        string method, string target, string? body, (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), _app.Urls.First() + target);
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, ApiHost.Json);
        request.Headers.Add("Accept", ApiHost.Json);
        Array.ForEach(headers, header => request.Headers.TryAddWithoutValidation(header.Name, header.Value));
        using var response = await _client.SendAsync(request);
        return await ApiAnswer.ReadAsync(response);
    }
}
