namespace TimeMachine.Core.Catalog;

/// <summary>The limits of a route's fields. Both the API and the codec refuse values outside them.</summary>
public static class RouteLimits
{
    /// <summary>The maximum length of a webhook's URL, in UTF-8 bytes.</summary>
    public const int WebhookUrlBytesMax = 2_048;

    /// <summary>The longest timeout of an attempt, in ms; the minimum is 1.</summary>
    public const int TimeoutMsMax = 60_000;

    /// <summary>The longest timeout of an attempt on a pull route, in ms: a day.</summary>
    public const int PullTimeoutMsMax = 86_400_000;

    /// <summary>The timeout of a pull route whose attempts have no time limit. Workers that do not know this value
    /// read it as 24 days, which still fits a 32-bit timer.</summary>
    public const int NoTimeoutMs = int.MaxValue;

    /// <summary>The shortest lease, in ms.</summary>
    public const int LeaseMsMin = 1_000;

    /// <summary>The longest lease, in ms: an hour.</summary>
    public const int LeaseMsMax = 3_600_000;

    /// <summary>The maximum of <see cref="Route.AttemptsMax"/>; the minimum is 1.</summary>
    public const int AttemptsMaxMax = 1_000;

    /// <summary>The maximum of <see cref="Route.RetryForMs"/>: 30 days; the minimum is 1 ms.</summary>
    public const long RetryForMsMax = 30 * 86_400_000L;

    /// <summary>The maximum size of a whole route, in bytes. Each node keeps all routes in memory.</summary>
    public const int RouteBytesMax = 32_768;

    /// <summary>The maximum length of an HTTP method, in bytes.</summary>
    public const int MethodBytesMax = 16;

    public const int HeadersMax = 32;

    public const int HeaderNameBytesMax = 128;

    /// <summary>The maximum bytes of a header's value after encryption, which adds a third; the minimum is 1.</summary>
    public const int HeaderValueBytesMax = 6_144;

    /// <summary>The maximum bytes of a PEM text: the authorities, or an encrypted client certificate and key.</summary>
    public const int PemBytesMax = 24_576;

    /// <summary>The longest backoff, in ms: a day.</summary>
    public const int BackoffMsMax = 86_400_000;

    /// <summary>The highest limit of concurrent sends that a route can set.</summary>
    public const int ConcurrencyMax = 65_535;

    /// <summary>The highest limit of sends per second that a route can set.</summary>
    public const int RatePerSecondMax = 100_000;

    /// <summary>The maximum number of live signing secrets: the old and the new one of a rotation.</summary>
    public const int SecretsMax = 2;

    /// <summary>The maximum length of a signing secret, in bytes.</summary>
    public const int SecretBytesMax = 256;
}
