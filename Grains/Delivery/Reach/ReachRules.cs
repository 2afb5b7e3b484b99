using System.Net;

namespace TimeMachine.Grains.Delivery.Reach;

/// <summary>Decides which addresses webhooks may reach. Public addresses are allowed unless the settings deny them.
/// Private addresses must be allowed by the settings, and by the database's record if it has a list. Metadata addresses
/// must be listed individually: allowing a network or a host name does not include them.</summary>
internal sealed class ReachRules(WebhookOptions options)
{
    private readonly NetworkList _allowed = new(options.AllowNetworks);
    private readonly NetworkList _denied = new(options.DenyNetworks);

    /// <summary>If a proxy resolves the host, this check of its name is the only one.</summary>
    public bool DeniesHost(string host) => _denied.ContainsHost(host);

    /// <summary>Checks one address of a host. The host has no trailing dot and may be the address itself.
    /// <paramref name="ofDatabase"/> is the database's list of allowed networks; null if it has none.</summary>
    public ReachAnswer Judge(string host, IPAddress address, NetworkList? ofDatabase)
    {
        if (DeniesHost(host) || _denied.Contains(address))
        {
            return ReachAnswer.Denied;
        }

        foreach (var plain in EmbeddedAddresses.Of(address))
        {
            var answer = JudgePlain(host, plain, ofDatabase);
            if (answer != ReachAnswer.Allowed)
            {
                return answer;
            }
        }

        return ReachAnswer.Allowed;
    }

    private ReachAnswer JudgePlain(string host, IPAddress address, NetworkList? ofDatabase)
    {
        var kind = AddressKinds.Of(address);
        if (_denied.Contains(address))
        {
            return ReachAnswer.Denied;
        }

        if (kind is AddressKind.Public or AddressKind.Unusable)
        {
            return kind == AddressKind.Public ? ReachAnswer.Allowed : ReachAnswer.Unusable;
        }

        if (!Permits(_allowed, kind, host, address) && !(kind == AddressKind.Loopback && options.AllowLoopback))
        {
            return RefusalOf(kind);
        }

        return ofDatabase is null || Permits(ofDatabase, kind, host, address)
            ? ReachAnswer.Allowed
            : ReachAnswer.NotForDatabase;
    }

    private static bool Permits(NetworkList list, AddressKind kind, string host, IPAddress address) => kind switch
    {
        AddressKind.Metadata => list.HasSingle(address),
        AddressKind.Loopback => list.Contains(address),
        _ => list.Contains(address) || list.ContainsHost(host),
    };

    private static ReachAnswer RefusalOf(AddressKind kind) => kind switch
    {
        AddressKind.Metadata => ReachAnswer.Metadata,
        AddressKind.Loopback => ReachAnswer.Loopback,
        _ => ReachAnswer.Private,
    };
}
