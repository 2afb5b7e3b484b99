using ZoneTree.AbstractFileStream;
using ZoneTree.Options;
using ZoneTree.Segments.RandomAccess;

namespace TimeMachine.Storage.JobStore;

/// <summary>Gives ZoneTree a <see cref="MergeDevice"/> for each file of a segment. Only those files are compressed.
/// The catalogue keeps ZoneTree's own devices.</summary>
internal sealed class MergeDevices(TreeFiles files, RandomAccessDeviceManager catalogue) : IRandomAccessDeviceManager
{
    /// <summary>The id of the segment that the latest merge writes.</summary>
    public long NewestSegment { get; private set; }

    public IFileStreamProvider FileStreamProvider => files;

    public int DeviceCount => catalogue.DeviceCount;

    public int ReadOnlyDeviceCount => catalogue.ReadOnlyDeviceCount;

    public int WritableDeviceCount => catalogue.WritableDeviceCount;

    IRandomAccessDevice IRandomAccessDeviceManager.GetReadOnlyDevice(
        long segmentId, string category, bool isCompressed, int blockBytes, CompressionMethod method, int level)
    {
        if (!isCompressed)
        {
            return catalogue.GetReadOnlyDevice(segmentId, category, isCompressed, blockBytes, method, level);
        }

        var device = new MergeDevice(files, segmentId, category);
        device.ReadLength();
        return device;
    }

    IRandomAccessDevice IRandomAccessDeviceManager.CreateWritableDevice(
        long segmentId,
        string category,
        bool isCompressed,
        int blockBytes,
        bool deleteIfExists,
        bool backupIfDelete,
        CompressionMethod method,
        int level)
    {
        if (!isCompressed)
        {
            return catalogue.CreateWritableDevice(
                segmentId, category, isCompressed, blockBytes, deleteIfExists, backupIfDelete, method, level);
        }

        var device = new MergeDevice(files, segmentId, category);
        device.Create(blockBytes);
        NewestSegment = segmentId;
        return device;
    }

    public bool DeviceExists(long segmentId, string category, bool isCompressed) =>
        catalogue.DeviceExists(segmentId, category, isCompressed);

    public void DeleteDevice(long segmentId, string category, bool isCompressed) =>
        catalogue.DeleteDevice(segmentId, category, isCompressed);

    public IReadOnlyList<IRandomAccessDevice> GetReadOnlyDevices() => catalogue.GetReadOnlyDevices();

    public IReadOnlyList<IRandomAccessDevice> GetWritableDevices() => catalogue.GetWritableDevices();

    public IReadOnlyList<IRandomAccessDevice> GetDevices() => catalogue.GetDevices();

    public void CloseAllDevices() => catalogue.CloseAllDevices();

    public void SyncDirectory() => catalogue.SyncDirectory();

    public void RemoveReadOnlyDevice(long segmentId, string category) =>
        catalogue.RemoveReadOnlyDevice(segmentId, category);

    public void RemoveWritableDevice(long segmentId, string category) =>
        catalogue.RemoveWritableDevice(segmentId, category);

    public void DropStore() => catalogue.DropStore();

    public string GetFilePath(long segmentId, string category) => catalogue.GetFilePath(segmentId, category);
}
