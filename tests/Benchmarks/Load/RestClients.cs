namespace TimeMachine.Benchmarks.Load;

/// <summary>Clients that are spread evenly over servers.</summary>
internal sealed class RestClients(IReadOnlyList<Uri> servers, string? key, int count)
    : List<RestClient>(Enumerable.Range(0, count).Select(i => new RestClient(servers[i % servers.Count], key))),
        IDisposable
{
    public void Dispose() => ForEach(static client => client.Dispose());
}
