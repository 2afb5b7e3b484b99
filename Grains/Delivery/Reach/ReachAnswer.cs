namespace TimeMachine.Grains.Delivery.Reach;

/// <summary>Whether a webhook may go to an address, or the rule that forbids it.</summary>
internal enum ReachAnswer
{
    Allowed = 1,

    /// <summary>The settings deny the network or the host.</summary>
    Denied = 2,

    /// <summary>The address leads to this machine.</summary>
    Loopback = 3,

    /// <summary>The address is link-local or belongs to a metadata service.</summary>
    Metadata = 4,

    /// <summary>The address is private, and the settings do not allow it.</summary>
    Private = 5,

    /// <summary>The settings allow the private address, but the record of the route's database does not.</summary>
    NotForDatabase = 6,

    /// <summary>No recipient can have the address.</summary>
    Unusable = 7,
}
