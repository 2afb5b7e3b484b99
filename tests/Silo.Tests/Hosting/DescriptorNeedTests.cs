using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Hosting;

namespace TimeMachine.Silo.Tests.Hosting;

[Extended]
public sealed class DescriptorNeedTests : IDisposable
{
    private readonly string _path = Directory.CreateTempSubdirectory("time-machine-descriptors-").FullName;
    private readonly SiloSettings _settings = new();

    public DescriptorNeedTests()
    {
        _settings.Node.DataDirectory = Path.Combine(_path, "data");
        _settings.Node.LogDirectory = Path.Combine(_path, "raft");
    }

    private DescriptorNeed Need => DescriptorNeed.Of(_settings);

    [Fact]
    public void A_new_node_with_the_default_settings_starts_with_1024_descriptors() => Assert.Null(Need.Refuse(1_024));

    [Fact]
    public void A_new_node_with_more_vnodes_needs_more()
    {
        _settings.Node.VNodes = 512;

        Assert.Contains("at least 1400 file descriptors", Need.Refuse(1_024), StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_with_replicas_needs_two_for_each_of_their_segments()
    {
        _settings.Node.VNodes = 512;
        var rows = Directory.CreateDirectory(Path.Combine(_path, "data", "store", "1-5", "rows-1")).FullName;
        Directory.CreateDirectory(Path.Combine(_path, "data", "store", "2-6"));
        foreach (var name in new[] { "1.data.z", "1.head.z", "2.data.z", "2.head.z", "manifest" })
        {
            File.WriteAllBytes(Path.Combine(rows, name), []);
        }

        Assert.Equal(6, Need.Stores);
    }

    [Fact]
    public async Task A_node_with_too_few_descriptors_ends_before_it_writes_anything()
    {
        using var place = new NodePlace();
        var dll = Path.Combine(AppContext.BaseDirectory, "TimeMachine.Silo.dll");
        var arguments = place.Args().Where(static argument => argument != "--Node:VNodes=4");
        using var node = new ChildProcess(
            "bash",
            ["-c", "ulimit -n 430 && exec dotnet \"$@\"", "bash", dll, .. arguments],
            new Dictionary<string, string>());

        Assert.Equal(SiloProcess.BadConfiguration, await node.StatusAsync());

        Assert.Contains("needs at least 504 file descriptors", node.Output, StringComparison.Ordinal);
        Assert.Contains("ulimit -n", node.Output, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(place.Path, "*", SearchOption.AllDirectories));
    }

    public void Dispose() => Directory.Delete(_path, recursive: true);
}
