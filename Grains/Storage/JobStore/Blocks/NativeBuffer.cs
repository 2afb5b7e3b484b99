using System.Runtime.InteropServices;

namespace TimeMachine.Storage.JobStore;

/// <summary>Zeroed memory outside the garbage-collected heap. The system supplies it when it is first used.</summary>
internal sealed unsafe class NativeBuffer : SafeHandle
{
    private readonly long _bytes;

    public NativeBuffer(long bytes)
        : base(0, ownsHandle: true)
    {
        _bytes = bytes;
        SetHandle((nint)NativeMemory.AllocZeroed((nuint)bytes));
    }

    public override bool IsInvalid => handle == 0;

    /// <summary>The caller must keep the buffer alive and open while it uses the result.</summary>
    public Span<byte> Slice(long offset, int length)
    {
        ObjectDisposedException.ThrowIf(IsClosed, this);
        Invariant.Require(offset >= 0 && offset + length <= _bytes);
        return new Span<byte>((byte*)handle + offset, length);
    }

    protected override bool ReleaseHandle()
    {
        NativeMemory.Free((void*)handle);
        return true;
    }
}
