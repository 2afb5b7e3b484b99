using TimeMachine.Api.Tls;

namespace TimeMachine.Silo.Tests.Hosting;

internal static class TestHandshake
{
    /// <summary>Connects one node to another.</summary>
    /// <returns>What they log; nothing if each accepts the other.</returns>
    public static async Task<string> ProblemAsync(TlsFiles caller, TlsFiles called)
    {
        using var wire = new TestWire();
        var log = new LoggedLines();
        var isServed = false;
        var server = new MutualTls(called).AsServerAsync(
            wire.Near,
            _ =>
            {
                isServed = true;
                return Task.CompletedTask;
            },
            new RefusedLinks(log, TimeProvider.System));
        var client = new MutualTls(caller).AsClientAsync(
            wire.Far, async link => await link.Transport.Input.ReadAsync(), new RefusedLinks(log, TimeProvider.System));
        await server;
        await wire.CutAsync();
        await Record.ExceptionAsync(() => client);
        return isServed ? "" : string.Join('\n', log.Lines);
    }
}
