using System.ComponentModel.DataAnnotations;

namespace TimeMachine.Silo.Configuration;

/// <summary>The addresses and ports on which a node listens.</summary>
public sealed class ListenSettings
{
    /// <summary>The section of the configuration.</summary>
    public const string Section = "TimeMachine:Listen";

    /// <summary>The address of the REST interface: an IP address, a host name, an interface, or <c>auto</c>. Any
    /// address but loopback requires API keys.</summary>
    [Required]
    public string Address { get; set; } = "127.0.0.1";

    /// <summary>The address of the silo and gateway ports, to which other nodes connect, in the same forms. Any address
    /// but loopback requires TLS. The wildcard address is not allowed.</summary>
    [Required]
    public string SiloAddress { get; set; } = "127.0.0.1";

    /// <summary>The port for the other nodes: 1 to 65,535.</summary>
    [Range(1, 65_535)]
    public int SiloPort { get; set; } = 11111;

    /// <summary>The port for the peer links of the other nodes: 0 to 65,535. With 0, the system chooses a free port.
    /// </summary>
    [Range(0, 65_535)]
    public int LinkPort { get; set; }

    /// <summary>Whether the node opens and accepts peer links. Without them, all messages use the silo port.</summary>
    public bool UsesLinks { get; set; } = true;

    /// <summary>The port for Orleans clients: 1 to 65,535.</summary>
    [Range(1, 65_535)]
    public int GatewayPort { get; set; } = 30001;

    /// <summary>The port of the REST interface, health and metrics: 1 to 65,535.</summary>
    [Range(1, 65_535)]
    public int RestPort { get; set; } = 8001;

    /// <summary>The maximum number of connections to the silo port, and separately to the gateway port: 0 to 1,000,000.
    /// With 0, each gets a sixteenth of the process's file descriptors, at most 4,000. The memory also limits the
    /// gateway port.</summary>
    [Range(0, 1_000_000)]
    public int ConnectionsMax { get; set; }
}
