using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace TimeMachine.Grains.Tests.Delivery;

/// <summary>A recipient whose connections a test serves, over TLS if it has a certificate.</summary>
internal sealed class StreamRecipient : IDisposable
{
    public const string Ok = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n";
    private readonly TcpListener _listener;
    private readonly Func<Stream, Task> _serve;
    private readonly SslServerAuthenticationOptions? _tls;
    private readonly TaskCompletionSource _firstClosed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public StreamRecipient(
        Func<Stream, Task> serve,
        X509Certificate2? certificate = null,
        bool wantsClient = false,
        X509Certificate2Collection? chain = null)
    {
        (_serve, _listener) = (serve, new TcpListener(IPAddress.Loopback, 0));
        _tls = certificate is null ? null : new SslServerAuthenticationOptions
        {
            ServerCertificateContext = SslStreamCertificateContext.Create(certificate, chain, offline: true),
            ClientCertificateRequired = wantsClient,
            CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
            RemoteCertificateValidationCallback = (_, shown, _, _) =>
            {
                ClientNames.Enqueue(shown?.Subject ?? "");
                return wantsClient == shown is not null;
            },
        };
        _listener.Start();
        _ = AcceptAsync();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public int Connections { get; private set; }

    /// <summary>Ends when the recipient has closed a connection.</summary>
    public Task FirstClosed => _firstClosed.Task;

    /// <summary>The names on the certificates that clients showed, one for each TLS connection.</summary>
    public ConcurrentQueue<string> ClientNames { get; } = [];

    /// <summary>Whole requests that came in.</summary>
    public ConcurrentQueue<string> Requests { get; } = [];

    /// <summary>Serves each request of a connection with the same response.</summary>
    public static StreamRecipient Answering(
        string answer = Ok,
        X509Certificate2? certificate = null,
        bool wantsClient = false,
        X509Certificate2Collection? chain = null)
    {
        StreamRecipient? recipient = null;
        recipient = new StreamRecipient(
            async stream =>
            {
                while (await RawRecipient.ReadRequestAsync(stream) is { } request)
                {
                    recipient!.Requests.Enqueue(request);
                    await stream.WriteAsync(Encoding.Latin1.GetBytes(answer));
                }
            },
            certificate,
            wantsClient,
            chain);
        return recipient;
    }

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                var client = await _listener.AcceptTcpClientAsync();
                Connections++;
                _ = ServeAsync(client);
            }
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // The test is over.
            _listener.Stop();
        }
    }

    private async Task ServeAsync(TcpClient client)
    {
        try
        {
            Stream stream = client.GetStream();
            if (_tls is not null)
            {
                var encrypted = new SslStream(stream);
                await encrypted.AuthenticateAsServerAsync(_tls);
                stream = encrypted;
            }

            await _serve(stream);
        }
        catch (Exception error) when (error is IOException or AuthenticationException or ObjectDisposedException)
        {
            // The sender refused the certificate, or closed the connection.
            return;
        }
        finally
        {
            client.Dispose();
            _firstClosed.TrySetResult();
        }
    }
}
