using System.Net;
using TimeMachine.Api.Connections;

namespace TimeMachine.Api;

/// <summary>Settings of the REST interface.</summary>
public sealed class ApiOptions
{
    /// <summary>The section of the configuration.</summary>
    public const string Section = "TimeMachine:Api";

    /// <summary>The log category of the audit lines.</summary>
    public const string AuditCategory = "TimeMachine.Audit";

    private const int BytesPerMib = 1024 * 1024;
    private const int BodiesMibMin = 2 * Limits.BatchBytesMax / BytesPerMib;
    private const int BodiesMibMost = 65_536;
    private const int ConnectionsMost = 1_000_000;
    private const int ConnectionsMaxDefault = 10_000;
    private const int DescriptorPart = 4;
    private const int AdminKeyCharsMin = 16;
    private const int AdminKeyCharsMax = 256;
    private int? _bodiesMibMax;

    /// <summary>Whether a node serves the REST interface. Default: yes.</summary>
    public bool Enabled { get; set; } = true;

    /// <summary>Whether requests without a key have all scopes, from any address. Default: no.</summary>
    public bool AllowAnonymous { get; set; }

    /// <summary>The keys in the settings. Without any, requests need <see cref="AllowAnonymous"/>.</summary>
    public IList<ApiKeyOptions> Keys { get; } = [];

    /// <summary>One more key, with all scopes: 16 to 256 visible ASCII characters. Default: none. It is a secret.
    /// </summary>
    public string AdminKey { get; set; } = "";

    /// <summary>The issuer whose tokens are accepted beside keys. Default: none.</summary>
    public SignInOptions SignIn { get; } = new();

    /// <summary>Up to 8 further issuers, each with a name. People sign in only at <see cref="SignIn"/>.</summary>
    public IList<SignInOptions> Issuers { get; } = [];

    /// <summary>The console's links to traces and logs. Default: none.</summary>
    public LinkOptions Links { get; } = new();

    /// <summary>The memory for connections and the bodies of requests, in MiB: 64 to 65,536. Default 256. Further
    /// requests are refused with <see cref="ErrorCodes.Overloaded"/>.</summary>
    public int BodiesMibMax { get => _bodiesMibMax ?? 256; set => _bodiesMibMax = value; }

    /// <summary>Returns null if <see cref="BodiesMibMax"/> has its default, which a node may lower.</summary>
    public int? BodiesMibMaxIfSet() => _bodiesMibMax;

    /// <summary>The limit of connections: 0 to 1,000,000. Default 0: a quarter of the file descriptors, at most 10,000,
    /// and at most 24 for each MiB of <see cref="BodiesMibMax"/>, or 8 with HTTPS. At the limit, a new connection
    /// replaces an idle one, or is closed.</summary>
    public int ConnectionsMax { get; set; }

    /// <summary>The limit of connections per client address: 1 to 1,000,000. Default 0: a quarter of all, or up to
    /// three quarters if the memory limits them.</summary>
    public int ConnectionsPerAddressMax { get; set; }

    /// <summary>The addresses or networks (10.0.0.0/8) of reverse proxies, which <see cref="ConnectionsPerAddressMax"/>
    /// does not limit. Only their X-Forwarded-For headers are trusted.</summary>
    public IList<string> Proxies { get; } = [];

    /// <summary>The PEM file with the HTTPS certificate and its intermediates. Default: none, plain HTTP.</summary>
    public string CertificateFile { get; set; } = "";

    /// <summary>The PEM file of its private key, without a password.</summary>
    public string KeyFile { get; set; } = "";

    /// <summary>Whether HTTPS is configured.</summary>
    public bool HasCertificate() => CertificateFile.Length > 0 || KeyFile.Length > 0;

    /// <summary>Whether the settings have a key, or allow requests without one.</summary>
    public bool HasAccess() => AllowAnonymous || AllKeys.Any();

    // A secret that was made from a file often ends in a line break.
    internal IEnumerable<ApiKeyOptions> AllKeys =>
        AdminKey.Length == 0 ? Keys : Keys.Append(ApiKeyOptions.WithAllScopes("admin", AdminKey.Trim()));

    internal ConnectionLimits ConnectionLimits
    {
        get
        {
            var limits = ConnectionLimits.Of(ConnectionsMax, DescriptorPart, ConnectionsMaxDefault) with
            {
                EachBytes = ConnectionMemory.EachBytes(usesTls: HasCertificate()),
                BudgetBytes = ConnectionMemory.RestPartOf(BodiesBytesMax),
            };
            limits = ConnectionsMax > 0 ? limits : limits.WithinBudget();
            return limits with
            {
                PerAddressMax = ConnectionsPerAddressMax > 0 ? ConnectionsPerAddressMax : limits.PerAddressMax,
                Proxies = [.. Proxies.Select(proxy => NetworkOf(proxy)!.Value)],
            };
        }
    }

    /// <summary>False in the test server, whose package does not bring Swashbuckle.</summary>
    internal bool ServesSwagger { get; init; } = true;

    internal long BodiesBytesMax => (long)BodiesMibMax * BytesPerMib;

    internal IEnumerable<SignInOptions> EnabledIssuers => SignIn.IsEnabled ? Issuers.Prepend(SignIn) : Issuers;

    /// <summary>Checks the settings for the listen addresses, such as <c>http://127.0.0.1:8001</c>.</summary>
    /// <returns>A message that names the bad setting, or null. It never contains a key or a hash.</returns>
    public string? FindProblem(IEnumerable<string> addresses)
    {
        ArgumentNullException.ThrowIfNull(addresses);
        return FindOwnProblem() ?? (HasAccess() ? null : FindOpenAddress(addresses));
    }

    /// <summary>Returns a message if there is no key and anonymous requests are not allowed.</summary>
    internal string? FindMissingKey() => HasAccess()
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
            : FindAdminKeyProblem() ?? FindConnectionProblem() ?? FindMissingFile() ?? FindSignInProblem()
                ?? FindLinkProblem();
    }

    /// <summary>Returns an address that other machines can reach without TLS, or null.</summary>
    internal static string? FindPlainAddress(IEnumerable<string> addresses) => addresses.FirstOrDefault(
        address => address.StartsWith("http:", StringComparison.OrdinalIgnoreCase) && !IsLoopback(address));

    private string? FindAdminKeyProblem()
    {
        var key = AdminKey.AsSpan().Trim();
        var isValid = key.Length is >= AdminKeyCharsMin and <= AdminKeyCharsMax
            && !key.ContainsAnyExceptInRange('!', '~');
        return AdminKey.Length == 0 || isValid
            ? null
            : $"{Section}:{nameof(AdminKey)} must have {AdminKeyCharsMin} to {AdminKeyCharsMax} ASCII characters "
                + "without spaces. 'openssl rand -hex 32' prints such a key.";
    }

    private string? FindSignInProblem() => SignInRules.FindProblem(this) is { } problem ? $"{Section}:{problem}" : null;

    private string? FindLinkProblem() =>
        Links.FindProblem() is { } problem ? $"{Section}:{nameof(Links)}:{problem}" : null;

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
