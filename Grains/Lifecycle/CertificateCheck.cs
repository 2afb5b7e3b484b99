namespace TimeMachine.Grains.Lifecycle;

/// <summary>Checks one of the node's certificates. The host adds one service of this type for each.</summary>
public delegate CertificateState CertificateCheck();
