using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using TimeMachine.Silo.Configuration;

namespace TimeMachine.Silo.Hosting;

/// <summary>Commands that find the node on this machine through its settings, which the arguments select as for a node.
/// Each returns the exit status. An image has no shell and no curl to do the same.</summary>
public sealed class OwnNodeCommands(IReadOnlyList<string> args, TextWriter output, TextWriter errors)
{
    private static readonly TimeSpan ProbeMax = TimeSpan.FromSeconds(5);

    /// <summary>Prints the API key that the node has made for itself.</summary>
    public Task<int> PrintFirstKeyAsync() => RunAsync(static settings => Task.FromResult(settings.Api.HasAccess()
        ? throw new IOException("The node makes no key, because its settings have one or allow requests without.")
        : FirstKey.Read(FirstKey.FileOf(settings)) ?? throw new IOException(
            $"There is no key in {FirstKey.FileOf(settings)}. Start the node, or give its settings with --config.")));

    /// <summary>Succeeds if the node is ready.</summary>
    public Task<int> ProbeAsync() => RunAsync(static async settings =>
    {
        var address = await OwnAddress.OfThisMachine.FindAsync("Address", settings.Listen.Address, default)
            ?? throw new IOException($"This machine has no address for '{settings.Listen.Address}'.");
        var isAny = address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);
        settings.Listen.Address = $"{(isAny ? IPAddress.Loopback : address)}";

        // The certificate is for a public name, so it is compared with the node's file instead.
        using var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.RemoteCertificateValidationCallback =
            (_, shown, _, _) => IsInFile(shown, settings.Api.CertificateFile);
        using var http = new HttpClient(handler) { Timeout = ProbeMax };
        using var response = await http.GetAsync(new Uri(settings.RestUrl + "/readyz"));
        var text = await response.Content.ReadAsStringAsync();
        return response.IsSuccessStatusCode ? text : throw new IOException(text);
    });

    private static bool IsInFile(X509Certificate? shown, string file)
    {
        using var own = X509Certificate2.CreateFromPem(File.ReadAllText(file));
        return shown is not null && own.RawDataMemory.Span.SequenceEqual(shown.GetRawCertData());
    }

    private async Task<int> RunAsync(Func<SiloSettings, Task<string>> run)
    {
        try
        {
            await output.WriteLineAsync(await run(SettingsReader.Read(args)));
            return SiloProcess.Stopped;
        }
        catch (Exception error) when (error is BadSettingsException or IOException or UnauthorizedAccessException
            or HttpRequestException or SocketException or TaskCanceledException)
        {
            await errors.WriteLineAsync(error.Message);
            return SiloProcess.Failed;
        }
    }
}
