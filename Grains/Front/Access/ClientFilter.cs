using Microsoft.Extensions.Logging;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Grains.Front;

/// <summary>Lets Orleans clients call only the grains of the contract. All other grains are for nodes, which trust each
/// other: a client that called them could, for example, forge a leader's messages.</summary>
/// <remarks>Orleans lets a client choose the sender of its calls. So a call counts as a node's only if it has the mark
/// that <see cref="NodeCallFilter"/> sets.</remarks>
internal sealed partial class ClientFilter(
    NodeServiceOptions options, ILogger<ClientFilter> logger, IClientGuard? guard = null) : IIncomingGrainCallFilter
{
    private const int LogEveryMs = 10_000;
    private long _loggedAt = -LogEveryMs;

    public Task Invoke(IIncomingGrainCallContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        var called = context.Request.GetInterfaceType();

        // This silo's timers are calls too. Unlike all calls from other processes, they are not a RequestBase.
        if (context.Request is not RequestBase || ClientAccess.HasMark(options))
        {
            return context.Invoke();
        }

        if (ClientAccess.IsOpen(called, options) || ClientAccess.CancelsOwnCall(context))
        {
            return guard is not null && ClientAccess.IsContract(called) ? guard.InvokeAsync(context) : context.Invoke();
        }

        NoteRefused(called.Name, context.Request.GetMethodName());
        throw new UnauthorizedAccessException($"A client may not call {called.Name}: it is for nodes only.");
    }

    /// <summary>Logs at most one refused call in ten seconds, so that a client cannot fill the log.</summary>
    private void NoteRefused(string called, string method)
    {
        var (loggedAt, now) = (Interlocked.Read(ref _loggedAt), Environment.TickCount64);
        if (now - loggedAt >= LogEveryMs && Interlocked.CompareExchange(ref _loggedAt, now, loggedAt) == loggedAt)
        {
            LogRefused(called, method);
        }
    }

    [LoggerMessage(LogLevel.Warning, "A client was refused: it called {Interface}.{Method}, which is for nodes only.")]
    private partial void LogRefused(string @interface, string method);
}
