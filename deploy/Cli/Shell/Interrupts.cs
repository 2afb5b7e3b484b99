using System.Diagnostics;
using System.Runtime.InteropServices;

namespace TimeMachine.Cli.Shell;

/// <summary>Handles the signals of the process. The first one interrupts the command, and a later one ends the
/// process at once.</summary>
internal sealed class Interrupts : IDisposable
{
    /// <summary>A wrapper such as npm passes on a signal that the terminal has already sent to the whole group.
    /// </summary>
    private static readonly TimeSpan SameStopWithin = TimeSpan.FromSeconds(1);

    private static readonly PosixSignal[] Handled =
        [PosixSignal.SIGINT, PosixSignal.SIGTERM, PosixSignal.SIGHUP, PosixSignal.SIGQUIT];

    private readonly CancellationTokenSource _interrupted = new();
    private readonly CancellationTokenSource _aborted = new();
    private readonly Lazy<Stopwatch> _sinceFirst = new(Stopwatch.StartNew);
    private readonly PosixSignalRegistration[] _registrations;

    public Interrupts() => _registrations = [.. Handled.Select(one => PosixSignalRegistration.Create(one, Handle))];

    public CancellationToken Interrupted => _interrupted.Token;

    /// <inheritdoc cref="Terminal.Aborted"/>
    public CancellationToken Aborted => _aborted.Token;

    /// <summary>The sources stay usable, because a handler may still be running.</summary>
    public void Dispose() => Array.ForEach(_registrations, static registration => registration.Dispose());

    private void Handle(PosixSignalContext context)
    {
        var isLater = _sinceFirst.Value.Elapsed > SameStopWithin;

        // A closed terminal does not ask for a faster stop.
        if (context.Signal == PosixSignal.SIGQUIT || (isLater && context.Signal != PosixSignal.SIGHUP))
        {
            _aborted.Cancel();
            return;
        }

        context.Cancel = true;
        _ = _interrupted.CancelAsync();
    }
}
