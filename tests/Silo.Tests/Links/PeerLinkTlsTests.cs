using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using TimeMachine.Api.Tls;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Links;

public sealed class PeerLinkTlsTests : IDisposable
{
    private const string ClientUsage = "1.3.6.1.5.5.7.3.2";
    private readonly TestAuthority _authority = new("cluster");
    private readonly TestAuthority _other = new("other");

    public void Dispose()
    {
        _authority.Dispose();
        _other.Dispose();
    }

    [Fact]
    public async Task A_node_of_the_cluster_is_accepted() =>
        Assert.Equal(7, await ReadFromAsync(_authority.Certify("b", 2)));

    [Fact]
    public Task A_certificate_for_clients_is_refused() =>
        Assert.ThrowsAsync<AuthenticationException>(() => ReadFromAsync(_authority.Certify("b", 2, ClientUsage)));

    [Fact]
    public async Task A_certificate_of_another_authority_is_refused()
    {
        var stranger = _other.Certify("b", 2);
        stranger.AuthorityFile = _authority.AuthorityFile;

        await Assert.ThrowsAsync<AuthenticationException>(() => ReadFromAsync(stranger));
    }

    /// <summary>Returns the first byte that a node reads from a caller.</summary>
    private async Task<int> ReadFromAsync(TlsSettings caller)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var far = new TcpClient("127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port);
        using var near = await listener.AcceptTcpClientAsync();
        var (node, other) = (TlsFiles.Load(_authority.Certify("a", 1)), TlsFiles.Load(caller));
        var read = Task.Run(() => new MutualTls(node).AsServer(near.GetStream()).ReadByte());
        var write = Task.Run(() => new MutualTls(other).AsClient(far.GetStream()).WriteByte(7));
        await Task.WhenAny(Task.WhenAll(read, write));
        return await read;
    }
}
