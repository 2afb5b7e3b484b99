using System.Text.Json.Nodes;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;

namespace TimeMachine.OldestOrleans.Tests;

/// <summary>The built node in its own process, which runs the newest version of Orleans.</summary>
public sealed class RealNode : IAsyncLifetime
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("time-machine-oldest-");
    private IHost _host = null!;

    public TimeMachineClient Client => _host.Services.GetRequiredService<TimeMachineClient>();

    public string Url => Read("address");

    /// <summary>The file has the whole header, which ends with the key.</summary>
    private string AdminKey => Read("key").Split(' ')[^1];

    public async ValueTask InitializeAsync()
    {
        LinkProgram();
        var builder = Host.CreateEmptyApplicationBuilder(new() { ContentRootPath = _directory.FullName });
        builder.Configuration.AddCommandLine(
            ["TimeMachine:RetryFor=00:05:00", "TimeMachine:LocalNode:Node:AllowUnsafeDisk=true"]);
        builder.Services.AddTimeMachine().UseLocalNode("jobs");
        _host = builder.Build();
        await _host.StartAsync();

        // On a slow machine, the start does not wait for the node. A call does.
        await Client.Routes().GetAsync("reminders");
    }

    /// <summary>Returns a new API key with some scopes of one database.</summary>
    public async Task<string> CreateKeyAsync(string database, params string[] scopes)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        http.Timeout = TimeSpan.FromMinutes(5);
        http.DefaultRequestHeaders.Authorization = new("Bearer", AdminKey);
        var key = new { name = database, scopes = scopes.Select(scope => $"{scope}:{database}") };
        using var response = await http.PostAsJsonAsync(new Uri($"{Url}/key"), key);
        var created = await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonObject>();
        return (string)created!["key"]!;
    }

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
        _directory.Delete(recursive: true);
    }

    /// <summary>The package of the local node would copy the program to this place.</summary>
    private static void LinkProgram()
    {
        var output = new DirectoryInfo(AppContext.BaseDirectory);
        var link = Path.Combine(output.CreateSubdirectory("time-machine-node").FullName, "portable");
        if (!Path.Exists(link))
        {
            Directory.CreateSymbolicLink(link, Path.Combine("..", "..", "..", "TimeMachine.LocalNode", output.Name));
        }
    }

    private string Read(string file) => File.ReadAllText(Path.Combine(_directory.FullName, "jobs", file)).Trim();
}
