namespace TimeMachine.Core.Cluster;

/// <summary>What a problem with a node's certificates prevents. A higher value is worse.</summary>
public enum CertificateHarm : byte
{
    /// <summary>The node can still join.</summary>
    None = 0,

    /// <summary>The node could not start with its present files.</summary>
    NoStart = 1,

    /// <summary>The node's certificate is refused. A starting node needs a new connection to each running one, so no
    /// node could join.</summary>
    NoConnection = 2,
}

/// <summary>The worst problem of a node's certificates.</summary>
/// <param name="Harm">What it prevents.</param>
/// <param name="Text">Its cause and remedy, without a final full stop. Clients without a key can read it.</param>
public sealed record CertificateProblem(CertificateHarm Harm, string Text);
