using TimeMachine.Core.Cluster;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>The problems of a certificate. Each names its cause and remedy, and is null if it does not apply.</summary>
/// <param name="Refusal">Why other nodes refuse the certificate.</param>
/// <param name="BadFiles">Why the node could not start with its present files.</param>
/// <param name="Warning">Which part of the chain expires soon.</param>
public sealed record CertificateState(string? Refusal, string? BadFiles, string? Warning)
{
    internal CertificateProblem? Worst => this switch
    {
        { Refusal: { } text } => new(CertificateHarm.NoConnection, text),
        { BadFiles: { } text } => new(CertificateHarm.NoStart, text),
        { Warning: { } text } => new(CertificateHarm.None, text),
        _ => null,
    };
}
