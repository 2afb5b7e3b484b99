namespace TimeMachine.Core.Jobs;

/// <summary>The fixed text of each <see cref="AttemptError"/>, for clients, logs and traces.</summary>
public static class AttemptErrorText
{
    /// <summary>The error with the highest number: codecs refuse higher ones.</summary>
    public const AttemptError Last = AttemptError.InDoubt;

    /// <summary>Returns the text of an error. Texts are stable: clients compare them.</summary>
    /// <exception cref="InvariantViolationException">The error is not defined.</exception>
    public static string Of(AttemptError error) => error switch
    {
        AttemptError.None => "",
        AttemptError.Status => "status",
        AttemptError.Timeout => "timeout",
        AttemptError.Connect => "connect",
        AttemptError.Broken => "broken",
        AttemptError.LeaderLost => "leader_lost",
        AttemptError.RouteDeleted => "route_deleted",
        AttemptError.TargetForbidden => "target_forbidden",
        AttemptError.ConnectRefused => "connect: refused",
        AttemptError.ConnectTimeout => "connect: timeout",
        AttemptError.ConnectUnreachable => "connect: unreachable",
        AttemptError.CertificateExpired => "connect: certificate expired",
        AttemptError.CertificateName => "connect: certificate of another name",
        AttemptError.CertificateIssuer => "connect: unknown issuer",
        AttemptError.NoTls => "connect: no TLS",
        AttemptError.TlsHandshake => "connect: TLS handshake failed",
        AttemptError.RouteCertificate => "connect: unusable certificate of the route",
        AttemptError.NoSuchName => "dns: no such name",
        AttemptError.NoNameAnswer => "dns: no response",
        AttemptError.ProxyConnect => "proxy: no connection",
        AttemptError.ProxyRefused => "proxy: refused",
        AttemptError.NotHttp => "response: not HTTP",
        AttemptError.ConnectClosed => "connect: closed",
        AttemptError.RouteKeyMissing => "route: no key for its credentials",
        AttemptError.LeaseExpired => "lease_expired",
        AttemptError.Worker => "worker",
        AttemptError.Postponed => "postponed",
        AttemptError.Declined => "declined",
        AttemptError.InDoubt => "in_doubt",
        _ => throw new InvariantViolationException($"An attempt failed in an unknown way: {(byte)error}."),
    };
}
