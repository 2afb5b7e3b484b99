using System.Diagnostics.Metrics;

namespace TimeMachine.Grains.Cluster;

/// <summary>Measures how full the disks of a node's directories are.</summary>
internal static class DiskMetrics
{
    public static void Add(Meter meter, NodeSettings node)
    {
        var disks = new[] { (Name: "data", Path: node.DataDirectory), (Name: "log", Path: node.LogDirectory) };
        Gauge("disk_free_bytes", "Free space on the disk of a directory.", static disk => disk.AvailableFreeSpace);
        Gauge("disk_size_bytes", "Size of the disk of a directory.", static disk => disk.TotalSize);

        void Gauge(string name, string description, Func<DriveInfo, long> read) => meter.CreateObservableGauge(
            name,
            () => from disk in disks
                  where Directory.Exists(disk.Path)
                  let drive = new DriveInfo(Path.GetFullPath(disk.Path))
                  select new Measurement<long>(read(drive), new KeyValuePair<string, object?>("disk", disk.Name)),
            description: description);
    }
}
