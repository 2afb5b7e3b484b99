using System.Net;
using Microsoft.AspNetCore.Http;
using TimeMachine.Api.Connections;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Api;

/// <summary>Settings of the REST interface.</summary>
public sealed class ApiOptions
{
    /// <summary>The section of the configuration.</summary>
    public const string Section = "TimeMachine:Api";

    /// <summary>The category of the log lines that say who changed what.</summary>
    public const string AuditCategory = "TimeMachine.Audit";

    private const int BytesPerMib = 1024 * 1024;
    private const int BodiesMibMin = 2 * Limits.BatchBytesMax / BytesPerMib;
    private const int BodiesMibMost = 65_536;
    private const int ConnectionsMost = 1_000_000;
    private const int ConnectionsMaxDefault = 10_000;
    private const int DescriptorPart = 4;

    /// <summary>Whether a node serves the REST interface. Default: yes.</summary>
    public bool Enabled { get; set; } = true;

    /// <summary>Whether requests without a key may do everything, from wherever they come. Default: no.</summary>
    public bool AllowAnonymous { get; set; }

    /// <summary>The keys that requests may carry. Without any, only <see cref="AllowAnonymous"/> lets requests in.
    /// </summary>
    public IList<ApiKeyOptions> Keys { get; } = [];

    /// <summary>The memory for the bodies of requests under way, in MiB: 64 to 65,536. Default 256. Requests beyond it
    /// are refused with <see cref="ErrorCodes.Overloaded"/>.</summary>
    public int BodiesMibMax { get; set; } = 256;

    /// <summary>The most connections to the port of the interface: 0 to 1,000,000. Default 0: a quarter of the
    /// process's file descriptors, at most 10,000. At the limit a new one closes an idle one, or is closed.
    /// </summary>
    public int ConnectionsMax { get; set; }

    /// <summary>The most connections of one client address: 1 to 1,000,000. Default 0: a quarter of all.</summary>
    public int ConnectionsPerAddressMax { get; set; }

    /// <summary>The addresses or networks (10.0.0.0/8) of reverse proxies, which <see cref="ConnectionsPerAddressMax"/>
    /// does not limit. Only their X-Forwarded-For headers are trusted.</summary>
    public IList<string> Proxies { get; } = [];

    /// <summary>The PEM file of the certificate for HTTPS, followed by the certificates between it and its authority.
    /// Default: none, the interface speaks HTTP.</summary>
    public string CertificateFile { get; set; } = "";

    /// <summary>The PEM file of its private key, without a password.</summary>
    public string KeyFile { get; set; } = "";

    /// <summary>Whether the interface speaks HTTPS: a file is named.</summary>
    public bool HasCertificate() => CertificateFile.Length > 0 || KeyFile.Length > 0;

    internal ConnectionLimits ConnectionLimits
    {
        get
        {
            var limits = ConnectionLimits.Of(ConnectionsMax, DescriptorPart, ConnectionsMaxDefault);
            return limits with
            {
                PerAddressMax = ConnectionsPerAddressMax > 0 ? ConnectionsPerAddressMax : limits.PerAddressMax,
                Proxies = [.. Proxies.Select(proxy => NetworkOf(proxy)!.Value)],
            };
        }
    }

    internal long BodiesBytesMax => (long)BodiesMibMax * BytesPerMib;

    /// <summary>Says what keeps the interface from starting, with the name of the setting to change.</summary>
    /// <param name="addresses">Where it is to listen: <c>http://127.0.0.1:8001</c>.</param>
    /// <returns>Null if nothing does. No key and no hash of one is in the text.</returns>
    public string? FindProblem(IEnumerable<string> addresses)
    {
        ArgumentNullException.ThrowIfNull(addresses);
        return FindOwnProblem() ?? (Keys.Count > 0 || AllowAnonymous ? null : FindOpenAddress(addresses));
    }

    /// <summary>Returns a problem if the interface has no key and does not allow requests without one.</summary>
    internal string? FindMissingKey() => Keys.Count > 0 || AllowAnonymous
        ? null
        : $"{Section}:{nameof(Keys)} is empty. Add a key, or set {Section}:{nameof(AllowAnonymous)} to true.";

    internal string? FindOwnProblem()
    {
        for (var i = 0; i < Keys.Count; i++)
        {
            if (Keys[i].FindProblem() is { } problem)
            {
                return $"{Section}:Keys:{i}:{problem}";
            }
        }

        return BodiesMibMax is < BodiesMibMin or > BodiesMibMost
            ? $"{Section}:{nameof(BodiesMibMax)} must be from {BodiesMibMin} to {BodiesMibMost}."
            : FindConnectionProblem() ?? FindMissingFile();
    }

    /// <summary>Returns an address at which other machines reach the interface without TLS; null if there is
    /// none.</summary>
    internal static string? FindPlainAddress(IEnumerable<string> addresses) => addresses.FirstOrDefault(
        address => address.StartsWith("http:", StringComparison.OrdinalIgnoreCase) && !IsLoopback(address));

    private string? FindMissingFile()
    {
        (string Key, string Path)[] files = [(nameof(CertificateFile), CertificateFile), (nameof(KeyFile), KeyFile)];
        var missing = files.FirstOrDefault(file => !File.Exists(file.Path));
        return HasCertificate() && missing.Key is not null
            ? $"{Section}:{missing.Key} '{missing.Path}' is no file. Allowed: both files, or none."
            : null;
    }

    private string? FindConnectionProblem()
    {
        if (ConnectionsMax is < 0 or > ConnectionsMost)
        {
            return $"{Section}:{nameof(ConnectionsMax)} must be from 0 to {ConnectionsMost}.";
        }

        if (ConnectionsPerAddressMax is < 0 or > ConnectionsMost)
        {
            return $"{Section}:{nameof(ConnectionsPerAddressMax)} must be from 0 to {ConnectionsMost}.";
        }

        var bad = Proxies.FirstOrDefault(proxy => NetworkOf(proxy) is null);
        return bad is null
            ? null
            : $"{Section}:{nameof(Proxies)}: '{bad}' is no IP address and no network like 10.0.0.0/8.";
    }

    private static IPNetwork? NetworkOf(string text) =>
        IPNetwork.TryParse(text, out var network) ? network
        : IPAddress.TryParse(text, out var address) ? new IPNetwork(address, 8 * address.GetAddressBytes().Length)
        : null;

    private static string? FindOpenAddress(IEnumerable<string> addresses)
    {
        var open = addresses.FirstOrDefault(address => !IsLoopback(address));
        return open is null
            ? null
            : $"{Section}:{nameof(Keys)} is empty, and {open} may be reached from other machines. "
                + $"Add a key, listen to 127.0.0.1 only, or set {Section}:{nameof(AllowAnonymous)} to true.";
    }

    private static bool IsLoopback(string address)
    {
        var binding = BindingAddress.Parse(address);
        return binding.IsUnixPipe
            || binding.IsNamedPipe
            || string.Equals(binding.Host, "localhost", StringComparison.OrdinalIgnoreCase)
            || (IPAddress.TryParse(binding.Host, out var ip) && IPAddress.IsLoopback(ip));
    }
}
