using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Hosting;

namespace TimeMachine.Silo.Tests.Hosting;

[Extended]
public sealed class PortHandoverTests : IDisposable
{
    private const string OfNode = "HTTP/1.1 200 OK";
    private const string OfStartingServer = "HTTP/1.1 503 Service Unavailable";

    private readonly NodePlace _place = new();
    private readonly TestAuthority _authority = new("cluster");
    private readonly FakeTimeProvider _time = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private IPEndPoint Port => new(IPAddress.Loopback, _place.Ports[2]);

    public void Dispose()
    {
        _place.Dispose();
        _authority.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_connection_that_waits_in_the_backlog_is_served_by_the_node(bool usesTls)
    {
        var settings = Settings(usesTls);
        await using var starting = new StartingServer(settings);
        await using var neverAccepting = await starting.BindAsync(Port, Token);
        await using var waiting = await ConnectAsync();

        await using var node = await StartNodeAsync(settings, starting);

        Assert.Equal(OfNode, (await AskAsync(await SecureAsync(waiting, usesTls)))[0]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_connection_that_was_accepted_before_the_handover_gets_a_response_after_it(bool usesTls)
    {
        var settings = Settings(usesTls);
        await using var starting = new StartingServer(settings);
        await starting.OpenAsync(Token);
        await using var early = await ConnectAcceptedAsync(usesTls);
        await using var node = await StartNodeAsync(settings, starting);

        var drain = starting.DrainAsync(_time, Token);
        var during = await AskAnewAsync(usesTls);
        var late = await AskAsync(early);
        await drain;

        Assert.Equal(OfNode, during[0]);
        Assert.Equal(OfStartingServer, late[0]);
        Assert.Equal(OfNode, (await AskAnewAsync(usesTls))[0]);
    }

    [Fact]
    public async Task The_starting_server_keeps_no_connection_for_a_later_request()
    {
        await using var starting = new StartingServer(Settings(usesTls: false));
        await starting.OpenAsync(Token);

        var head = await AskAnewAsync(usesTls: false);

        Assert.Contains("Connection: close", head);
    }

    [Fact]
    public async Task A_connection_that_stays_silent_after_the_handover_is_closed()
    {
        var settings = Settings(usesTls: false);
        await using var starting = new StartingServer(settings);
        await starting.OpenAsync(Token);
        await using var silent = await ConnectAcceptedAsync(usesTls: false);
        await using var node = await StartNodeAsync(settings, starting);

        var drain = starting.DrainAsync(_time, Token);
        _time.Advance(StartingServer.DrainMax);
        await drain;

        Assert.Equal(0, await silent.ReadAsync(new byte[1], Token));
    }

    [Fact]
    public async Task The_port_is_not_free_between_the_two_servers()
    {
        await using var starting = new StartingServer(Settings(usesTls: false));
        await starting.OpenAsync(Token);

        using var socket = starting.TakeSocket();
        await starting.DrainAsync(_time, Token);

        await using var waiting = await ConnectAsync();
        Assert.Equal(Port, socket?.LocalEndPoint);
        Assert.Null(starting.TakeSocket());
    }

    [Fact]
    public async Task A_port_that_is_in_use_is_refused_at_once()
    {
        await using var starting = new StartingServer(Settings(usesTls: false));
        using var other = new TcpListener(Port);
        other.Start();

        await Assert.ThrowsAsync<AddressInUseException>(async () => await starting.BindAsync(Port, Token));
    }

    /// <summary>Starts a host that gets its port like a node's host, and responds with 200.</summary>
    private static async Task<WebApplication> StartNodeAsync(SiloSettings settings, StartingServer starting)
    {
        var builder = ProcessHost.CreateBuilder(settings);
        PortHandover.AddTo(builder.Services);
        var app = builder.Build();
        app.Services.GetRequiredService<PortHandover>().From = starting;
        app.Run(http => http.Response.WriteAsync("here"));
        await app.StartAsync(Token);
        return app;
    }

    private static async Task<Stream> SecureAsync(Stream connection, bool usesTls)
    {
        if (!usesTls)
        {
            return connection;
        }

        var secure = new SslStream(connection);
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = "node",
            RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate?.Issuer == "CN=cluster",
        };
        await secure.AuthenticateAsClientAsync(options, Token);
        return secure;
    }

    /// <summary>Sends a request, and returns the status line and the headers of its response.</summary>
    private static async Task<List<string>> AskAsync(Stream connection)
    {
        await connection.WriteAsync("GET /readyz HTTP/1.1\r\nHost: node\r\n\r\n"u8.ToArray(), Token);
        using var reader = new StreamReader(connection);
        var head = new List<string>();
        while (await reader.ReadLineAsync(Token) is { Length: > 0 } line)
        {
            head.Add(line);
        }

        Assert.NotEmpty(head);
        return head;
    }

    private async Task<List<string>> AskAnewAsync(bool usesTls) =>
        await AskAsync(await SecureAsync(await ConnectAsync(), usesTls));

    /// <summary>Connections are accepted in order, so a response on a later one proves that this one was accepted.
    /// </summary>
    private async Task<Stream> ConnectAcceptedAsync(bool usesTls)
    {
        var connection = await SecureAsync(await ConnectAsync(), usesTls);
        await AskAnewAsync(usesTls);
        return connection;
    }

    private async Task<Stream> ConnectAsync()
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(Port, Token);
        return new NetworkStream(socket, ownsSocket: true);
    }

    private SiloSettings Settings(bool usesTls)
    {
        var files = _authority.Certify("node", 1);
        string[] tls = [$"--Api:CertificateFile={files.CertificateFile}", $"--Api:KeyFile={files.KeyFile}"];
        return SettingsReader.Read(_place.Args(usesTls ? tls : []), new Dictionary<string, string>());
    }
}
