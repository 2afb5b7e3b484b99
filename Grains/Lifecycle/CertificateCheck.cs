using TimeMachine.Core.Cluster;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>Returns the problem of one of the node's certificates; null for none. The host adds one service of this
/// type for each certificate.</summary>
public delegate CertificateProblem? CertificateCheck();
