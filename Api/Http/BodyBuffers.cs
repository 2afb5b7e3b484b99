using System.Buffers;

namespace TimeMachine.Api.Http;

/// <summary>Lends the buffers of bodies. The shared pool would keep large ones for each thread and core, outside any
/// budget. This one keeps less than 4 MiB of them. Thread-safe.</summary>
internal static class BodyBuffers
{
    public const int SharedBytesMax = 32 * 1024;
    private const int KeptBytesMax = 512 * 1024;
    private static readonly ArrayPool<byte> Large = ArrayPool<byte>.Create(KeptBytesMax, maxArraysPerBucket: 4);

    public static byte[] Rent(int bytes) => PoolOf(bytes).Rent(bytes);

    public static void Return(byte[] buffer) => PoolOf(buffer.Length).Return(buffer);

    private static ArrayPool<byte> PoolOf(int bytes) => bytes <= SharedBytesMax ? ArrayPool<byte>.Shared : Large;
}
