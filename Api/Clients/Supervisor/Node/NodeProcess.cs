using System.ComponentModel;
using System.Diagnostics;
using System.Text;

namespace TimeMachine.Local;

/// <summary>A node as a child process. It ends when this process does, because its standard input then closes.
/// </summary>
internal sealed class NodeProcess : IAsyncDisposable
{
    private const int AccessDenied = 13;
    private static readonly TimeSpan StopMax = TimeSpan.FromSeconds(25);
    private readonly Lock _input = new();
    private readonly Process _process;

    private NodeProcess(Process process)
    {
        _process = process;
        Ended = WaitAsync();
    }

    /// <summary>Has the exit status, once the process has ended and all its lines were passed on.</summary>
    public Task<int> Ended { get; }

    /// <param name="start">The result of <see cref="NodeProgram.CreateStart"/>.</param>
    /// <param name="use">The purpose of the node.</param>
    /// <param name="settings">They become variables, because other users can read a process's arguments.</param>
    /// <param name="onLine">Gets each line of the output, on any thread.</param>
    /// <exception cref="IOException">The program cannot be started.</exception>
    public static NodeProcess Start(
        ProcessStartInfo start, NodePurpose use, IReadOnlyDictionary<string, string> settings, Action<string> onLine)
    {
        start.ArgumentList.Add("--parent");
        start.ArgumentList.Add(use.ToString());
        foreach (var (name, value) in settings)
        {
            start.Environment[NodeFolder.VariableOf(name)] = value;
        }

        start.CreateNoWindow = true;
        start.RedirectStandardInput = true;
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;

        // A byte order mark would ask the node to stop.
        start.StandardInputEncoding = Encoding.ASCII;
        var process = Launch(start);
        process.OutputDataReceived += Pass;
        process.ErrorDataReceived += Pass;
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return new NodeProcess(process);

        void Pass(object sender, DataReceivedEventArgs line)
        {
            if (line.Data is { } text)
            {
                onLine(text);
            }
        }
    }

    /// <summary>A node with the purpose <see cref="NodePurpose.Alone"/> runs no schedule before this call.</summary>
    public void ReleaseSchedules() => TrySend('s');

    /// <summary>Lets the node finish its open attempts and close its files. It gets 25 s for that.</summary>
    public async Task StopAsync()
    {
        if (TrySend('\n'))
        {
            await WaitForEndAsync(StopMax, CancellationToken.None).ConfigureAwait(false);
        }
    }

    /// <summary>The timeout and the token end the wait without an error.</summary>
    public async Task WaitForEndAsync(TimeSpan timeout, CancellationToken token)
    {
        Task ended = Ended.WaitAsync(timeout, token);
        await ended.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Kills the node if it still runs. That is safe, because all acknowledged changes are on disk.</summary>
    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync(CancellationToken.None).ConfigureAwait(false);
        await Ended.WaitAsync(CancellationToken.None).ConfigureAwait(false);
        _process.StandardInput.BaseStream.Dispose();
        _process.Dispose();
    }

    private static Process Launch(ProcessStartInfo start)
    {
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception error) when (error.NativeErrorCode == AccessDenied && !OperatingSystem.IsWindows())
        {
            throw new IOException(
                $"This user may not run '{start.FileName}'. Allow that with 'chmod a+rx', and do not mount its file "
                + "system with 'noexec'.",
                error);
        }
        catch (Win32Exception error)
        {
            throw new IOException($"The node needs .NET 11 with ASP.NET Core. {error.Message}", error);
        }
    }

    /// <returns>False if the node has already ended.</returns>
    private bool TrySend(char request)
    {
        try
        {
            lock (_input)
            {
                _process.StandardInput.BaseStream.WriteByte((byte)request);
                _process.StandardInput.BaseStream.Flush();
            }

            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private async Task<int> WaitAsync()
    {
        await _process.WaitForExitAsync(CancellationToken.None).ConfigureAwait(false);
        return _process.ExitCode;
    }
}

/// <summary>The values of the node's option <c>--parent</c>.</summary>
internal enum NodePurpose
{
    Cluster,
    Alone,
    Inspection,
}
