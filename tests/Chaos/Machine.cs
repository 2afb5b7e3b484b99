using System.Buffers.Binary;
using System.Diagnostics;

namespace TimeMachine.Chaos;

/// <summary>What a node's process sees of its machine: time may pass in steps, its wall clock may be wrong, and
/// its disks may be slow or hang.</summary>
internal sealed class Machine : IDisposable
{
    private const int WallErrorAt = 0;
    private const int LogHangsAt = 8;
    private const int DataHangsAt = 16;
    private const int ReadDelayAt = 24;
    private const int AgeAt = 32;
    private const int LogSyncDelayAt = 40;
    private const int DataSyncDelayAt = 48;
    private const int StateBytes = 56;
    private const long NsPerMs = 1_000_000;
    private readonly FileStream _state;

    /// <summary>Describes a machine without faults.</summary>
    /// <param name="library">The library of <see cref="CompileAsync"/>.</param>
    /// <param name="directory">The node's directory, with <c>data</c> and <c>raft</c>.</param>
    public Machine(string library, string directory)
    {
        var path = Path.Combine(directory, "machine");
        _state = new FileStream(path, FileMode.Create, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
        _state.Write(new byte[StateBytes]);
        Environment = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["LD_PRELOAD"] = library,
            ["MACHINE_STATE"] = path,
            ["MACHINE_LOG"] = Path.Combine(directory, "raft"),
            ["MACHINE_DATA"] = Path.Combine(directory, "data"),
        };
    }

    /// <summary>The environment variables of the node's process.</summary>
    public IReadOnlyDictionary<string, string> Environment { get; }

    /// <summary>Compiles the library that a process of a node loads.</summary>
    /// <param name="directory">Where it is put.</param>
    /// <returns>Its path.</returns>
    /// <exception cref="InvalidOperationException">There is no C compiler, or it failed.</exception>
    public static async Task<string> CompileAsync(string directory)
    {
        var library = Path.Combine(directory, "machine.so");
        var source = Path.Combine(AppContext.BaseDirectory, "machine.c");
        try
        {
            using var compiler = Process.Start("cc", ["-O2", "-shared", "-fPIC", "-o", library, source]);
            await compiler.WaitForExitAsync();
            return compiler.ExitCode == 0 ? library : throw new InvalidOperationException($"cc refuses '{source}'.");
        }
        catch (System.ComponentModel.Win32Exception error)
        {
            throw new InvalidOperationException("This run needs a C compiler that is called 'cc'.", error);
        }
    }

    /// <summary>Sets the error of the wall clock, in ms.</summary>
    public void SetWallError(long ms) => Write(WallErrorAt, ms * NsPerMs);

    /// <summary>Sets how far all its clocks are ahead of the real ones, in ms. The value must never fall.</summary>
    public void SetAge(long ms) => Write(AgeAt, ms * NsPerMs);

    /// <summary>Lets syncs of the log hang, or return again.</summary>
    public void HangLog(bool isHanging) => Write(LogHangsAt, isHanging ? 1 : 0);

    /// <summary>Lets syncs of job stores and identity hang, or return again.</summary>
    public void HangData(bool isHanging) => Write(DataHangsAt, isHanging ? 1 : 0);

    /// <summary>Adds a time to each read of a job store's file.</summary>
    public void DelayReads(TimeSpan delay) => Write(ReadDelayAt, (long)delay.TotalMicroseconds);

    /// <summary>Adds a time to each sync of the log.</summary>
    public void DelayLogSyncs(TimeSpan delay) => Write(LogSyncDelayAt, (long)delay.TotalMicroseconds);

    /// <summary>Adds a time to each sync of job stores and identity.</summary>
    public void DelayDataSyncs(TimeSpan delay) => Write(DataSyncDelayAt, (long)delay.TotalMicroseconds);

    /// <inheritdoc/>
    public void Dispose() => _state.Dispose();

    private void Write(int offset, long value)
    {
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, value);
        _state.Position = offset;
        _state.Write(bytes);
    }
}
