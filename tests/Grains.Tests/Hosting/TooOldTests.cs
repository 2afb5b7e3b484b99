using System.Security.Cryptography;
using TimeMachine.Core.Loop;

namespace TimeMachine.Grains.Tests.Hosting;

/// <summary>A version that cannot read the cluster's feature level, started on the disk of a newer one.</summary>
public sealed class TooOldTests : IDisposable
{
    private readonly MachineCluster _cluster = new();

    [Fact]
    public void An_older_version_does_not_start_and_leaves_the_disk_as_it_was()
    {
        _cluster.Start(1, forms: true);
        _cluster.Admit(1);
        _cluster.PutRoute();
        _cluster.RunUntil(() => _cluster[1].Core.Engine.Level == FeatureLevel.Newest);
        _cluster.Create(0, "a", delayMs: 3_600_000);
        _cluster.Stop(1);
        var before = Files();

        var refused = Assert.Throws<VersionTooOldException>(() => _cluster.Start(1, levelMax: FeatureLevel.Floor));

        Assert.StartsWith("E034", refused.Message, StringComparison.Ordinal);
        Assert.Equal(before, Files());
        _cluster.Start(1);
        Assert.Equal(ErrorCode.None, _cluster.Get(0, "a").Code);
    }

    public void Dispose() => _cluster.Dispose();

    /// <summary>Each file of the node with a hash of its content.</summary>
    private List<string> Files() =>
    [
        .. new[] { _cluster.DataOf(1), _cluster.LogOf(1) }
            .SelectMany(static path => Directory.EnumerateFiles(path, "*", SearchOption.AllDirectories))
            .Order(StringComparer.Ordinal)
            .Select(static file => $"{file} {Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(file)))}"),
    ];
}
