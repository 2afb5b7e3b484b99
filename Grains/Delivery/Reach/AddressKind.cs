namespace TimeMachine.Grains.Delivery.Reach;

internal enum AddressKind
{
    Public = 1,

    /// <summary>A private, shared or reserved network.</summary>
    Private = 2,

    Loopback = 3,

    /// <summary>Link-local services, especially the metadata services that return a machine's credentials.</summary>
    Metadata = 4,

    /// <summary>Unspecified, multicast and broadcast addresses, which identify no single host.</summary>
    Unusable = 5,
}
