namespace TimeMachine.Silo.Configuration;

/// <summary>How the separate REST process finds the cluster. Nodes ignore this, so both can share one file.</summary>
public sealed class ClientSettings
{
    /// <summary>The gateways of some nodes, each an IP address with a port.</summary>
    public IList<string> Gateways { get; } = [];

    /// <summary>The file with the API key that the process sends to the nodes.</summary>
    public string KeyFile { get; set; } = "";
}
