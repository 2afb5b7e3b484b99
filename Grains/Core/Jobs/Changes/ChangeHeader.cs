using System.Runtime.InteropServices;

namespace TimeMachine.Core.Jobs.Changes;

/// <summary>The start of a change in a chunk. The job's key, the route's key and the tags follow. These bytes never
/// leave the process, so they are copied as they are.</summary>
[StructLayout(LayoutKind.Sequential, Pack = 1, Size = Bytes)]
internal readonly record struct ChangeHeader
{
    public const int Bytes = 32;

    public long Position { get; init; }

    public long Version { get; init; }

    public long AtMs { get; init; }

    public ushort KeyBytes { get; init; }

    public ushort RouteBytes { get; init; }

    public ushort TagBytes { get; init; }

    public JobState State { get; init; }

    public bool IsDeleted { get; init; }
}
