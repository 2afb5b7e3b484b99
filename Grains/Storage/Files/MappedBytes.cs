using System.Buffers;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace TimeMachine.Storage.Files;

/// <summary>A read-only mapping of a whole file, on Linux.</summary>
/// <remarks>An unreadable page of a mapping ends the process with SIGBUS. So all pages are read first, by a call that
/// reports errors. A log can be larger than the node's memory, so only the mapping that a thread has used last stays
/// resident. The pages of the others remain in the system's cache.</remarks>
internal sealed unsafe class MappedBytes : MemoryManager<byte>
{
    private const int ProtectionRead = 1;
    private const int MapShared = 1;
    private const int AdviceDontNeed = 4;
    private const int AdvicePopulateRead = 22;
    private const nint MapFailed = -1;
    private static readonly Lock Unmapping = new();

    [ThreadStatic]
    private static MappedBytes? _resident;

    private readonly int _length;
    private nint _address;

    private MappedBytes(nint address, int length) => (_address, _length) = (address, length);

    /// <returns>Null if the system cannot map the file or read all of it. An ordinary read reports the cause.</returns>
    public static IMemoryOwner<byte>? TryMap(SafeFileHandle file, int length)
    {
        var address = OperatingSystem.IsLinux() && Environment.Is64BitProcess
            ? Map(0, (nuint)length, ProtectionRead, MapShared, file, 0)
            : MapFailed;
        if (address == MapFailed)
        {
            return null;
        }

        var mapped = new MappedBytes(address, length);
        mapped.BecomeResident();
        if (Advise(address, (nuint)length, AdvicePopulateRead) == 0)
        {
            return mapped;
        }

        mapped.Dispose(disposing: true);
        return null;
    }

    public override Span<byte> GetSpan()
    {
        ObjectDisposedException.ThrowIf(_address == 0, this);
        BecomeResident();
        return new Span<byte>((byte*)_address, _length);
    }

    public override MemoryHandle Pin(int elementIndex = 0)
    {
        ObjectDisposedException.ThrowIf(_address == 0, this);
        return new MemoryHandle((byte*)_address + elementIndex);
    }

    public override void Unpin()
    {
        // A mapping is never moved, so there is nothing to unpin.
    }

    protected override void Dispose(bool disposing)
    {
        lock (Unmapping)
        {
            var isUnmapped = _address == 0 || Unmap(_address, (nuint)_length) == 0;
            _address = 0;
            Invariant.Require(isUnmapped);
        }
    }

    private void BecomeResident()
    {
        if (_resident == this)
        {
            return;
        }

        lock (Unmapping)
        {
            if (_resident is { _address: not 0 } other)
            {
                // If the system refuses the advice, the pages stay resident, and it can still reclaim them.
                _ = Advise(other._address, (nuint)other._length, AdviceDontNeed);
            }
        }

        _resident = this;
    }

    [DllImport("libc", EntryPoint = "mmap")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern nint Map(
        nint address, nuint length, int protection, int flags, SafeFileHandle file, long offset);

    [DllImport("libc", EntryPoint = "madvise")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Advise(nint address, nuint length, int advice);

    [DllImport("libc", EntryPoint = "munmap")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Unmap(nint address, nuint length);
}
