namespace TimeMachine.Chaos.Http;

/// <summary>Clients that are spread evenly over servers.</summary>
internal sealed class RawConnections(IReadOnlyList<Uri> servers, string? key, int count)
    : List<RawConnection>(Enumerable.Range(0, count).Select(i => new RawConnection(servers[i % servers.Count], key))),
        IDisposable
{
    public void Dispose() => ForEach(static client => client.Dispose());
}
