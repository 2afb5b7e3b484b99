using TimeMachine.Storage.Files;

namespace TimeMachine.Grains.Tests.Hosting;

/// <summary>Two nodes never use one directory, whatever their settings say.</summary>
public sealed class OneOwnerTests : IDisposable
{
    private readonly MachineCluster _cluster = new();

    [Fact]
    public void A_log_directory_has_one_owner()
    {
        _cluster.Start(1, forms: true);
        _cluster.PutRoute();
        _cluster.Create(0, "a", delayMs: 3_600_000);
        _cluster.LogsOf[2] = 1;

        Assert.Throws<DirectoryInUseException>(() => _cluster.Start(2));

        _cluster.Stop(1);
        _cluster.Start(1);
        Assert.Equal(ErrorCode.None, _cluster.Get(0, "a").Code);
        Assert.Empty(_cluster[1].Loop.Stopped);
    }

    [Fact]
    public void A_node_that_was_refused_its_log_directory_leaves_its_data_directory_free()
    {
        _cluster.Start(1, forms: true);
        _cluster.LogsOf[2] = 1;
        Assert.Throws<DirectoryInUseException>(() => _cluster.Start(2));

        _cluster.LogsOf.Remove(2);

        _cluster.Start(2);
    }

    public void Dispose() => _cluster.Dispose();
}
