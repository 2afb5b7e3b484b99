using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;

namespace TimeMachine.Local;

/// <summary>The settings of one start of a local node.</summary>
internal static class LocalSettings
{
    public const string RestPort = "Listen:RestPort";
    public const string KeyHash = "Api:Keys:0:Sha256";
    public const string MemoryLimit = "Node:MemoryLimitMib";
    private const int MemoryMibMin = 512;
    private const int MemoryMibMax = 2_048;
    private static readonly string[] Scopes = ["read:*", "write:*", "admin:*", "cluster:read", "cluster:admin"];

    /// <summary>An application cannot change these, apart from <see cref="RestPort"/>. They keep the node private, and
    /// all its data in the directory.</summary>
    private static readonly string[] FixedPrefixes =
    [
        "Cluster:", "Sql:Provider", "Sql:ConnectionString", "Listen:", "Tls:", "Encryption:", "Console:Format",
        "Api:Enabled", "Api:AllowAnonymous", "Api:CertificateFile", "Api:KeyFile", "Api:Keys:", "Node:Name",
        "Node:DataDirectory", "Node:LogDirectory", "Node:ExpectedNodes", "Node:JoinsByItself", "Log:SegmentMib",
    ];

    /// <summary>The memory of the container, or else of the machine.</summary>
    public static long MachineMib
    {
        get
        {
            // If the heap has a limit, .NET reveals the container's only by this threshold, which is rounded down.
            var percent = (long)GC.GetConfigurationVariables()["GCHighMemPercent"];
            return ((GC.GetGCMemoryInfo().HighMemoryLoadThresholdBytes + 1) * 100 / percent) >> 20;
        }
    }

    /// <summary>In a container, .NET lets the application's heap grow to the other three quarters.</summary>
    public static long ShareMibOf(long machineMib) => Math.Clamp(machineMib / 4, MemoryMibMin, MemoryMibMax);

    public static bool IsFixed(string setting) => !setting.Equals(RestPort, StringComparison.OrdinalIgnoreCase)
        && Array.Exists(FixedPrefixes, prefix => setting.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));

    /// <param name="directory">The node's directory.</param>
    /// <param name="key">Its API key. The node gets only the hash.</param>
    /// <param name="chosen">The application's settings, none of which is fixed.</param>
    public static Dictionary<string, string> Create(
        LocalDirectory directory, string key, IReadOnlyDictionary<string, string> chosen)
    {
        var settings = Combine(directory, chosen);
        AddPort(settings, directory.ReadLastPort());
        AddKey(settings, "local", key);
        return settings;
    }

    /// <summary>Returns the settings without the API key, and without the port that each start chooses.</summary>
    public static Dictionary<string, string> Combine(
        LocalDirectory directory, IReadOnlyDictionary<string, string> chosen)
    {
        var settings = NodeFolder.SettingsOf(directory.FullPath);
        settings["Node:Replicas"] = "1";
        settings["Console:Format"] = "json";
        settings[MemoryLimit] = ShareMibOf(MachineMib).ToString(CultureInfo.InvariantCulture);
        foreach (var (name, value) in chosen)
        {
            settings[name] = value;
        }

        return settings;
    }

    public static string HashOf(string key) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)));

    /// <summary>Adds a key that has all scopes.</summary>
    public static void AddKey(Dictionary<string, string> settings, string name, string key)
    {
        settings["Api:Keys:0:Name"] = name;
        settings[KeyHash] = HashOf(key);
        foreach (var (index, scope) in Scopes.Index())
        {
            settings[$"Api:Keys:0:Scopes:{index}"] = scope;
        }
    }

    /// <summary>The console keeps its address while that port is free. If another program takes the port before the
    /// node does, the next start has another one.</summary>
    private static void AddPort(Dictionary<string, string> settings, int? lastRestPort)
    {
        using var rest = Bind(lastRestPort ?? 0);
        settings.TryAdd(RestPort, PortOf(rest));
    }

    private static Socket Bind(int port)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return socket;
        }
        catch (SocketException error)
        {
            socket.Dispose();
            return port != 0 ? Bind(0) : throw new IOException($"No port is free: {error.Message}", error);
        }
    }

    private static string PortOf(Socket socket) =>
        ((IPEndPoint)socket.LocalEndPoint!).Port.ToString(CultureInfo.InvariantCulture);
}
