using System.Net;
using System.Net.Sockets;
using TimeMachine.Api;
using TimeMachine.Api.Tls;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Delivery;
using TimeMachine.Grains.Memory;
using TimeMachine.Grains.Offline;

namespace TimeMachine.Silo.Configuration;

/// <summary>All validated settings of a node. See docs/settings.md.</summary>
public sealed class SiloSettings
{
    /// <summary>The prefix of all sections.</summary>
    public const string Section = "TimeMachine";

    /// <summary>The settings that all nodes share.</summary>
    public ClusterSettings Cluster { get; } = new();

    /// <summary>The SQL database that stores the membership and the plan.</summary>
    public SqlSettings Sql { get; } = new();

    /// <summary>The node's addresses and ports.</summary>
    public ListenSettings Listen { get; } = new();

    /// <summary>Mutual TLS of the silo and gateway ports.</summary>
    public TlsSettings Tls { get; } = new();

    /// <summary>The REST interface.</summary>
    public ApiOptions Api { get; } = new();

    /// <summary>The keys for the credentials of routes.</summary>
    public EncryptionSettings Encryption { get; } = new();

    /// <summary>The console log.</summary>
    public ConsoleSettings Console { get; } = new();

    /// <summary>The settings that only the separate REST process uses.</summary>
    public ClientSettings Client { get; } = new();

    /// <summary>The sections Node, Webhooks, Backup, Log, Checkpoints and JobStore. In the configuration they are at
    /// the same level as the other sections.</summary>
    public NodeServiceOptions NodeOptions { get; } = new() { Node = new NodeSettings() };

    /// <summary>One sentence for each setting that is probably not meant.</summary>
    internal List<string> Warnings { get; } = [];

    /// <inheritdoc cref="NodeServiceOptions.SettingsFile"/>
    internal string SettingsFile { get; init; } = "";

    /// <summary>Only a parent process chooses this.</summary>
    internal NodeUse Use { get; set; }

    /// <summary>Only a parent process holds them.</summary>
    internal Func<bool>? AreSchedulesHeld { get; set; }

    internal NodeSettings Node => NodeOptions.Node;

    internal WebhookOptions Webhooks => NodeOptions.Webhooks;

    /// <summary>The node's memory. The first use lists the data directory.</summary>
    internal MemoryBudget Memory => field ??= NodeOptions.DivideMemory(ReplicaCount, Api.BodiesMibMaxIfSet());

    internal int StoredReplicaCount => DiskNames.Directories(Path.Combine(Node.DataDirectory, "store")).Count;

    /// <summary>The setting counts only for an empty disk: in a large cluster, a node has a share of the vnodes.
    /// </summary>
    private int ReplicaCount => StoredReplicaCount is > 0 and var count ? count : Node.VNodes + 1;

    /// <summary>The URL of the REST interface; with the silo's address if it listens on all interfaces.</summary>
    internal string RestUrl
    {
        get
        {
            var address = IPAddress.Parse(Listen.Address);
            var isAny = address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);
            var shown = isAny ? IPAddress.Parse(Listen.SiloAddress) : address;
            var host = shown.AddressFamily == AddressFamily.InterNetworkV6 ? $"[{shown}]" : $"{shown}";
            return $"{(Api.HasCertificate() ? "https" : "http")}://{host}:{Listen.RestPort}";
        }
    }

    /// <summary>The sections by name, each an object with a property for each key.</summary>
    internal IReadOnlyDictionary<string, object> Sections() => SectionsOf(this).Concat(SectionsOf(NodeOptions))
        .ToDictionary(StringComparer.OrdinalIgnoreCase);

    private static IEnumerable<KeyValuePair<string, object>> SectionsOf(object settings) =>
        from property in SettingsBinder.PropertiesOf(settings.GetType())
        let section = property.GetValue(settings)
        where section is not (null or string or Delegate or NodeUse or NodeServiceOptions or IReadOnlyList<byte[]>)
        select KeyValuePair.Create(property.Name, section!);
}
