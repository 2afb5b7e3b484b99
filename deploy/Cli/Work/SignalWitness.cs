using System.Diagnostics;

namespace TimeMachine.Cli.Work;

/// <summary>Detects a signal that was sent to all children of <c>tm</c>, as systemd does by default. It is an idle
/// <c>cat</c> that is started like the commands, so such a signal ends it. It also ends with <c>tm</c>, because its
/// input closes.</summary>
internal sealed class SignalWitness : IDisposable
{
    private readonly Process _cat;
    private readonly SemaphoreSlim _turn = new(1);

    private SignalWitness(Process cat) => _cat = cat;

    public bool HasEnded => _cat.HasExited;

    /// <summary>Returns null on a system without <c>cat</c>.</summary>
    public static SignalWitness? Start()
    {
        if (OperatingSystem.IsWindows() || Executables.Find("cat") is not { } cat)
        {
            return null;
        }

        var start = Executables.StartOf([cat, "-u"]);
        start.RedirectStandardInput = true;
        start.RedirectStandardOutput = true;
        return new SignalWitness(Process.Start(start)!);
    }

    /// <summary>Asks for an echo. A process cannot respond once a fatal signal was sent to it, whereas its end may be
    /// noticed much later.</summary>
    public async Task<bool> WasSignalledAsync()
    {
        await _turn.WaitAsync();
        try
        {
            var echo = new byte[1];
            await _cat.StandardInput.BaseStream.WriteAsync(echo);
            return await _cat.StandardOutput.BaseStream.ReadAsync(echo) == 0;
        }
        catch (IOException)
        {
            return true;
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose()
    {
        _cat.StandardInput.BaseStream.Dispose();
        _cat.StandardOutput.Dispose();
        _cat.Dispose();
        _turn.Dispose();
    }
}
