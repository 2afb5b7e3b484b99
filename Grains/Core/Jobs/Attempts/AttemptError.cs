namespace TimeMachine.Core.Jobs;

/// <summary>The causes of failed attempts. Numbers are stable and append-only.</summary>
public enum AttemptError : byte
{
    None = 0,

    /// <summary>The recipient responded with another status than 2xx.</summary>
    Status = 1,

    /// <summary>The request was written, and no response came in time.</summary>
    Timeout = 2,

    /// <summary>Connecting failed for a reason that is not listed here.</summary>
    Connect = 3,

    /// <summary>The connection broke after something was written.</summary>
    Broken = 4,

    /// <summary>The leader that made the attempt is gone.</summary>
    LeaderLost = 5,

    /// <summary>The route is gone.</summary>
    RouteDeleted = 6,

    /// <summary>The address is not allowed.</summary>
    TargetForbidden = 7,

    /// <summary>The recipient's machine refused the connection: no process listens on the port.</summary>
    ConnectRefused = 8,

    /// <summary>Connecting timed out.</summary>
    ConnectTimeout = 9,

    /// <summary>The recipient's network or host is unreachable.</summary>
    ConnectUnreachable = 10,

    /// <summary>The recipient's certificate has expired or is not valid yet.</summary>
    CertificateExpired = 11,

    /// <summary>The recipient's certificate is for another host name.</summary>
    CertificateName = 12,

    /// <summary>No trusted authority issued the recipient's certificate.</summary>
    CertificateIssuer = 13,

    /// <summary>The recipient does not speak TLS on this port.</summary>
    NoTls = 14,

    /// <summary>The TLS handshake failed for another reason: the recipient may require a client certificate.</summary>
    TlsHandshake = 15,

    /// <summary>The route's own client certificate or authorities cannot be used.</summary>
    RouteCertificate = 16,

    /// <summary>The host name does not exist, or has no address.</summary>
    NoSuchName = 17,

    /// <summary>The name server did not respond, or could not answer.</summary>
    NoNameAnswer = 18,

    /// <summary>The proxy cannot be reached.</summary>
    ProxyConnect = 19,

    /// <summary>The proxy refused to connect to the recipient.</summary>
    ProxyRefused = 20,

    /// <summary>The recipient's response is not HTTP.</summary>
    NotHttp = 21,

    /// <summary>The recipient accepted the connection, and closed it before the request arrived.</summary>
    ConnectClosed = 22,

    /// <summary>The node does not have the key for the route's credentials.</summary>
    RouteKeyMissing = 23,

    /// <summary>A worker neither extended nor settled its lease in time.</summary>
    LeaseExpired = 24,

    /// <summary>A worker reported a failure.</summary>
    Worker = 25,

    /// <summary>A worker has begun the job, and has asked for another attempt. This is no failure.</summary>
    Postponed = 26,

    /// <summary>A worker could not run the job, and has not begun it. This is no failure.</summary>
    Declined = 27,

    /// <summary>The job's newest state was lost, so it may have been cancelled or delivered.</summary>
    InDoubt = 28,
}
