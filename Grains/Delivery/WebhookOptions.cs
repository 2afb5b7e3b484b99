using System.ComponentModel.DataAnnotations;
using TimeMachine.Grains.Delivery.Reach;

namespace TimeMachine.Grains.Delivery;

/// <summary>Settings for sending webhooks.</summary>
public sealed class WebhookOptions : IValidatableObject
{
    public const string Section = "TimeMachine:Webhooks";

    /// <summary>The cluster's name, which starts each <c>webhook-id</c>: 1 to 64 letters, digits and hyphens.</summary>
    [Required]
    [RegularExpression("^[A-Za-z0-9-]{1,64}$")]
    public string Cluster { get; set; } = "time-machine";

    /// <summary>Whether webhooks may go to this machine itself. For development only.</summary>
    public bool AllowLoopback { get; set; }

    /// <summary>Private networks, addresses, host names and domains that webhooks may reach.</summary>
    public IList<string> AllowNetworks { get; } = [];

    /// <summary>Networks, addresses, host names and domains that webhooks never reach, public ones included.</summary>
    public IList<string> DenyNetworks { get; } = [];

    /// <summary>The HTTP proxy for webhooks, such as <c>http://user:password@proxy:3128</c>; empty for none.</summary>
    public string Proxy { get; set; } = "";

    /// <summary>Networks, addresses, host names and domains that webhooks reach without the proxy.</summary>
    public IList<string> NoProxy { get; } = [];

    /// <summary>The total timeout for name lookup, connect and TLS handshake, in milliseconds: 100 to 60,000.</summary>
    [Range(100, 60_000)]
    public int ConnectTimeoutMs { get; set; } = 5_000;

    /// <summary>The maximum number of connections per route and node: 1 to 4,096. It also limits how many of the
    /// route's jobs a node claims at a time. Routes to the same host have separate limits.</summary>
    [Range(1, 4_096)]
    public int ConnectionsPerRouteMax { get; set; } = 256;

    /// <summary>The maximum number of bytes to read from a response's body so that the connection can be reused: 0 to
    /// 1,048,576. After a longer response the connection is closed. It also limits <c>keep_responses</c>.</summary>
    [Range(0, 1_048_576)]
    public int ResponseBytesMax { get; set; } = 65_536;

    /// <summary>Returns whether another connection may be opened. It comes from the host, and is no setting.</summary>
    internal Func<bool> HasDescriptor { get; set; } = static () => true;

    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext)
    {
        const string Allowed = "allowed are networks (10.0.0.0/8), addresses, host names and domains (*.internal).";
        (string Name, IList<string> Items)[] lists =
            [(nameof(AllowNetworks), AllowNetworks), (nameof(DenyNetworks), DenyNetworks), (nameof(NoProxy), NoProxy)];
        foreach (var (name, items) in lists)
        {
            foreach (var item in items.Where(static item => !NetworkList.IsValid(item)))
            {
                yield return new ValidationResult($"{name} '{item}' is refused; {Allowed}");
            }
        }

        if (Proxy.Length > 0 && !OutgoingProxy.TryParse(Proxy, out _))
        {
            // The message omits the value, because it may contain a password.
            yield return new ValidationResult($"{nameof(Proxy)} is refused; allowed is http://HOST:PORT.");
        }
    }
}
