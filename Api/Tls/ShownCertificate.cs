namespace TimeMachine.Api.Tls;

/// <summary>Marks a connection whose peer has presented a certificate from the cluster's authority.</summary>
internal sealed class ShownCertificate;
