using TimeMachine.Storage.JobStore;

namespace TimeMachine.Storage.Repair;

/// <summary>Reads the intact pages of a segment's file. A missing file has none.</summary>
internal sealed class ReadablePages(TreeFiles tree, long segment, string category) : IDisposable
{
    private readonly PageFile? _file = tree.Disk.FileExists(tree.PathOf(segment, category))
        ? tree.OpenPages(segment, category, Files.FileOpening.Read)
        : null;

    public long Length => _file?.Length ?? 0;

    /// <returns>Null if the range is not all there, or touches a page that is damaged or unreadable.</returns>
    public byte[]? Read(long offset, int length)
    {
        if (_file is null || offset < 0 || length < 0 || offset + length > Length)
        {
            return null;
        }

        try
        {
            var bytes = new byte[length];
            return _file.Read(offset, bytes) == length ? bytes : null;
        }
        catch (Exception error) when (error is StoreDamagedException or IOException)
        {
            return null;
        }
    }

    public void Dispose() => _file?.Dispose();
}
