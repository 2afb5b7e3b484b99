using System.Diagnostics;

namespace TimeMachine.Cli.Work;

/// <summary>Finds out whether the signal that stops <c>tm</c> has also reached a command. A command may catch it and
/// end with status 0, although its work is not done. No system reports that, so a doubt counts as a signal.</summary>
/// <param name="trustsStatus">Whether the user has said that only <c>tm</c> gets signals. Then only evidence counts.
/// </param>
/// <param name="stop">Canceled by the signal to <c>tm</c>.</param>
/// <param name="aborted">Canceled when a signal ends <c>tm</c> at once.</param>
internal sealed class StopSignals(bool trustsStatus, CancellationToken stop, CancellationToken aborted) : IDisposable
{
    /// <summary>A command that ends this soon after the signal to <c>tm</c> may have ended because of it.</summary>
    private static readonly TimeSpan ReactionMax = TimeSpan.FromSeconds(1);

    /// <summary>A supervisor signals one process after another, so a command may end before <c>tm</c> has its signal.
    /// </summary>
    private static readonly TimeSpan DelayMax = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private SignalWitness? _witness;

    public CancellationToken Aborted => aborted;

    /// <summary>How the user can prevent a postponement.</summary>
    public string Remedy => trustsStatus
        ? "Send signals only to tm: in systemd, KillMode=mixed."
        : "If only tm gets signals, as with KillMode=mixed in systemd, pass --trust-status.";

    /// <summary>Returns the witness for a command that is about to start; null if the system has none.</summary>
    public SignalWitness? Witness()
    {
        lock (_gate)
        {
            // Running commands still use one that has ended. The garbage collector closes its pipes afterwards.
            if (_witness is not { HasEnded: false })
            {
                _witness = SignalWitness.Start();
            }

            return _witness;
        }
    }

    public async Task<CommandExit> WaitForExitAsync(Process command, CancellationToken token)
    {
        var watch = Stopwatch.StartNew();
        var exit = command.WaitForExitAsync(token);
        await exit.WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var stoppedAt = watch.Elapsed;
        var mayCatch = exit.IsCompleted || Signals.MayCatch(command.Id, Signals.Terminate);
        await exit;
        return new CommandExit(command.ExitCode, watch.Elapsed, mayCatch, watch.Elapsed - stoppedAt < ReactionMax);
    }

    /// <summary>Returns whether the command may have received the signal. It may wait briefly to find out.</summary>
    public async Task<bool> MayHaveReachedAsync(CommandExit exit, SignalWitness? witness)
    {
        if (!trustsStatus || exit.Status != 0)
        {
            // The wait is shorter after a short command, so that the next job of its lane follows soon.
            await Task.Delay(exit.Duration < DelayMax ? exit.Duration : DelayMax, CancellationToken.None);
        }

        if (witness is not null && await witness.WasSignalledAsync())
        {
            return true;
        }

        var isKilled = (exit.Status - Signals.StatusBase) is Signals.Hangup or Signals.Interrupt or Signals.Terminate;
        var isDoubtful = !trustsStatus && exit.MayCatch && (exit.IsSoon || witness is null);
        return stop.IsCancellationRequested && (isKilled || isDoubtful);
    }

    public void Dispose() => _witness?.Dispose();
}

/// <param name="Status">The command's exit status.</param>
/// <param name="Duration">How long it has run.</param>
/// <param name="MayCatch">Whether it may have had a handler for the signal.</param>
/// <param name="IsSoon">Whether it has ended before the signal to <c>tm</c>, or soon after it.</param>
internal readonly record struct CommandExit(int Status, TimeSpan Duration, bool MayCatch, bool IsSoon);
