using System.Text.Json.Nodes;
using Aspire.Hosting.TimeMachine;
using Microsoft.Extensions.Logging.Abstractions;

namespace TimeMachine.Aspire.Tests;

/// <summary>What an app host does without starting a node.</summary>
public sealed class ModelTests : IDisposable
{
    private readonly DirectoryInfo _store = Directory.CreateTempSubdirectory("time-machine-aspire-");

    public void Dispose() => _store.Delete(recursive: true);

    [Fact]
    public async Task A_published_application_gets_parameters_and_no_node()
    {
        var path = Path.Combine(_store.FullName, "manifest.json");
        await using var host = new AppHost(_store.FullName, "--publisher", "manifest", "--output-path", path);
        host.Builder.AddExecutable("billing", "dotnet", ".").WithReference(host.Node, "Billing:Jobs");

        await host.PublishAsync();

        var manifest = JsonNode.Parse(await File.ReadAllTextAsync(path, TestContext.Current.CancellationToken))!;
        var resources = manifest["resources"]!.AsObject();
        Assert.Equal(["billing", "jobs-api-key", "jobs-urls", "shop"], resources.Select(found => found.Key).Order());
        Assert.Equal("{jobs-urls.value}", (string?)resources["shop"]!["env"]!["TimeMachine__Urls"]);
        Assert.Equal("{jobs-api-key.value}", (string?)resources["billing"]!["env"]!["Billing__Jobs__ApiKey"]);
        Assert.True((bool?)resources["jobs-api-key"]!["inputs"]!["value"]!["secret"]);
    }

    [Fact]
    public async Task A_port_can_be_chosen()
    {
        await using var host = new AppHost(_store.FullName);

        var node = host.Builder.AddTimeMachine("fixed", port: 8001);

        Assert.Equal(8001, node.Resource.Annotations.OfType<EndpointAnnotation>().Single(e => e.Name == "http").Port);
    }

    [Fact]
    public async Task A_bad_argument_is_named_and_adds_nothing()
    {
        await using var host = new AppHost(_store.FullName);
        var shop = host.Builder.AddExecutable("other", "dotnet", ".");
        var count = host.Builder.Resources.Count;

        Assert.Throws<ArgumentException>("name", () => host.Builder.AddTimeMachine(new string(' ', 1)));
        Assert.Throws<ArgumentOutOfRangeException>("port", () => host.Builder.AddTimeMachine("a", port: 0));
        Assert.Throws<ArgumentOutOfRangeException>("port", () => host.Builder.AddTimeMachine("a", port: 65_536));
        Assert.Throws<ArgumentException>("path", () => host.Node.WithDataDirectory(""));
        Assert.Throws<ArgumentException>("section", () => shop.WithReference(host.Node, section: ""));
        Assert.Throws<DistributedApplicationException>(() => host.Builder.AddTimeMachine("shop"));
        Assert.Equal(count, host.Builder.Resources.Count);
    }

    [Fact]
    public void An_app_host_without_the_package_is_told_to_add_it()
    {
        var error = Assert.Throws<DistributedApplicationException>(() => LocalNode.FindProgram(typeof(Uri).Assembly));

        Assert.Contains("Add the package TimeMachine.Aspire.Hosting", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_run_deletes_the_data_of_a_killed_run_but_not_of_a_running_one()
    {
        var store = new Store(_store.FullName);
        using var running = new TemporaryDirectory(store, NullLogger<TemporaryDirectory>.Instance);
        var used = Directory.CreateDirectory(running.PathOf("jobs")).Parent!;
        var left = used.Parent!.CreateSubdirectory(Path.Combine("killed", "jobs"));
        File.WriteAllText(left.Parent!.FullName + ".lock", "");

        new TemporaryDirectory(store, NullLogger<TemporaryDirectory>.Instance).Dispose();

        Assert.Equal(
            [used.FullName, used.FullName + ".lock"], Directory.GetFileSystemEntries(used.Parent.FullName).Order());
    }

    private sealed record Store(string BasePath) : IAspireStore
    {
        public string GetFileNameWithContent(string filenameTemplate, Stream contentStream) =>
            throw new NotSupportedException();
    }
}
