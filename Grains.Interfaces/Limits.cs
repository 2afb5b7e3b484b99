namespace TimeMachine.Grains.Interfaces;

/// <summary>The limits of requests.</summary>
public static class Limits
{
    /// <summary>The maximum length of the name of a database, collection, job or route, in code points.</summary>
    public const int NameCodePointsMax = 256;

    /// <summary>The maximum size of a job's meta, in bytes.</summary>
    public const int MetaBytesMax = 256 * 1024;

    /// <summary>The maximum size of a request body other than a batch, in bytes.</summary>
    public const int BodyBytesMax = 512 * 1024;

    /// <summary>The maximum size of a batch, in bytes.</summary>
    public const int BatchBytesMax = 32 * 1024 * 1024;

    /// <summary>The maximum size of a request that restores a page of a backup, in bytes.</summary>
    public const int RestoreBytesMax = 8 * 1024 * 1024;

    /// <summary>The maximum number of jobs in a batch.</summary>
    public const int BatchJobsMax = 10_000;

    /// <summary>The maximum number of calls in a gathering.</summary>
    public const int GatheredCallsMax = 256;

    /// <summary>The maximum number of jobs, routes or databases in a page.</summary>
    public const int PageItemsMax = 1_000;

    /// <summary>The most routes, and the most schedules, that an application declares.</summary>
    public const int DeclarationsMax = 5_000;

    /// <summary>The maximum length of an idempotency key, in characters.</summary>
    public const int IdempotencyKeyCharsMax = 256;

    /// <summary>How far ahead a trigger time may be, in ms: 100 years of 365.25 days.</summary>
    public const long HorizonMs = 3_155_760_000_000;

    /// <summary>The maximum length of a schedule's id, in code points.</summary>
    public const int ScheduleIdCodePointsMax = 200;

    /// <summary>The shortest interval of a schedule, in ms.</summary>
    public const long EveryMsMin = 1_000;

    /// <summary>The maximum number of a schedule's dates, and of its excluded dates.</summary>
    public const int ScheduleDatesMax = 1_000;

    /// <summary>The maximum jitter of a schedule, in ms: a day.</summary>
    public const long JitterMsMax = 86_400_000;

    /// <summary>The shortest time after which a schedule sends an alert, in ms.</summary>
    public const long AlertAfterMsMin = 1_000;

    /// <summary>The default window for a schedule's missed times, in ms: a day.</summary>
    public const long MissedWindowMsDefault = 86_400_000;

    /// <summary>The default number of finished jobs that a schedule keeps.</summary>
    public const int KeepLastDefault = 10;

    /// <summary>The maximum number of finished jobs that a schedule keeps.</summary>
    public const int KeepLastMax = 1_000;

    /// <summary>The maximum number of times in the range of one backfill.</summary>
    public const int BackfillTimesMax = 1_000;

    /// <summary>The maximum nesting depth of a job's meta.</summary>
    public const int MetaDepthMax = 64;

    /// <summary>The most tags of a job or a selector.</summary>
    public const int TagsMax = 8;

    /// <summary>The longest name of a tag, in ASCII characters.</summary>
    public const int TagNameCharsMax = 64;

    /// <summary>The longest value of a tag, in code points.</summary>
    public const int TagValueCodePointsMax = 128;

    /// <summary>The most steps of a histogram of due times: the minutes of a day.</summary>
    public const int HistogramStepsMax = 1_440;

    /// <summary>The most reasons that a count by reason returns.</summary>
    public const int ReasonsMax = 100;

    /// <summary>The maximum length of a cursor, in characters.</summary>
    public const int CursorCharsMax = 8_192;

    /// <summary>The maximum length of a route's URL, in UTF-8 bytes.</summary>
    public const int WebhookUrlBytesMax = 2_048;

    /// <summary>The maximum timeout of an attempt, in ms; the minimum is 1.</summary>
    public const int TimeoutMsMax = 60_000;

    /// <summary>The default timeout of an attempt on a webhook route, in ms.</summary>
    public const int TimeoutMsDefault = 10_000;

    /// <summary>The longest timeout of an attempt on a pull route, in ms: a day.</summary>
    public const int PullTimeoutMsMax = 86_400_000;

    /// <summary>The timeout of a pull route whose attempts have no time limit.</summary>
    public const int NoTimeoutMs = -1;

    /// <summary>The default timeout of an attempt on a pull route, in ms: an hour.</summary>
    public const int PullTimeoutMsDefault = 3_600_000;

    /// <summary>The shortest lease, in ms.</summary>
    public const int LeaseMsMin = 1_000;

    /// <summary>The longest lease, in ms: an hour.</summary>
    public const int LeaseMsMax = 3_600_000;

    /// <summary>The default of a job's first lease, in ms.</summary>
    public const int LeaseMsDefault = 5_000;

    /// <summary>The most jobs of one pull, extend or settle.</summary>
    public const int LeasesMax = 1_000;

    /// <summary>The longest wait of a pull, in ms.</summary>
    public const int PullWaitMsMax = 20_000;

    /// <summary>The default wait of a pull, in ms.</summary>
    public const int PullWaitMsDefault = 5_000;

    /// <summary>The longest delay before a retry that a worker can ask for, in ms: a day.</summary>
    public const int RetryDelayMsMax = 86_400_000;

    /// <summary>The longest progress of a job, in bytes of JSON.</summary>
    public const int ProgressBytesMax = 1_024;

    /// <summary>The largest body of an extend or a settle, in bytes.</summary>
    public const int LeasesBytesMax = 4 * 1024 * 1024;

    /// <summary>The maximum and default number of failed attempts before a job is dead; the minimum is 1.</summary>
    public const int AttemptsMax = 1_000;

    /// <summary>The maximum time to retry a job after its first attempt, in ms: 30 days; the minimum is 1.</summary>
    public const long RetryForMsMax = 30 * 86_400_000L;

    /// <summary>The default time to retry a job after its first attempt, in ms: 3 days.</summary>
    public const long RetryForMsDefault = 3 * 86_400_000L;

    /// <summary>The maximum size of a whole route, in bytes.</summary>
    public const int RouteBytesMax = 32_768;

    /// <summary>The maximum number of headers of a route.</summary>
    public const int HeadersMax = 32;

    /// <summary>The maximum length of a header's name, in characters.</summary>
    public const int HeaderNameCharsMax = 128;

    /// <summary>The maximum length of a header's value, in characters; the minimum is 1.</summary>
    public const int HeaderValueCharsMax = 4_096;

    /// <summary>The maximum length of a PEM text (authorities, or a certificate and its key), in characters.</summary>
    public const int PemCharsMax = 16_384;

    /// <summary>The maximum backoff, in ms: a day; the minimum is 1.</summary>
    public const int BackoffMsMax = 86_400_000;

    /// <summary>The default backoff after the first failure, in ms.</summary>
    public const int BackoffInitialMsDefault = 1_000;

    /// <summary>The default for the longest backoff, in ms.</summary>
    public const int BackoffMaxMsDefault = 600_000;

    /// <summary>The highest concurrency limit of a route; the lowest is 1.</summary>
    public const int ConcurrencyMax = 65_535;

    /// <summary>The highest rate limit of a route, in attempts per second; the lowest is 1.</summary>
    public const int RatePerSecondMax = 100_000;

    /// <summary>The maximum number of signing secrets of a route: the old and the new one during a rotation.</summary>
    public const int SecretsMax = 2;

    /// <summary>The minimum size of a signing secret, in bytes.</summary>
    public const int SecretBytesMin = 24;

    /// <summary>The maximum size of a signing secret, in bytes.</summary>
    public const int SecretBytesMax = 64;

    /// <summary>The highest limit of a database's jobs or bytes: 2^52.</summary>
    public const long DatabaseLimitMax = 1L << 52;

    /// <summary>The lowest limit for a database's request bodies, in bytes: any request except a batch fits.</summary>
    public const long RequestBytesMin = 1024 * 1024;

    /// <summary>The minimum retention of a finished job, in ms.</summary>
    public const long RetentionMsMin = 60_000;

    /// <summary>The maximum retention of a finished job, in ms: 10 years.</summary>
    public const long RetentionMsMax = 3_650 * 86_400_000L;

    /// <summary>The maximum number of networks and host names that a database allows.</summary>
    public const int NetworksMax = 64;

    /// <summary>The maximum length of an allowed network or host name, in characters.</summary>
    public const int NetworkCharsMax = 253;

    /// <summary>The maximum number of scopes of a stored API key; the minimum is 1.</summary>
    public const int KeyScopesMax = 32;

    /// <summary>The maximum number of replicas of a vnode; the minimum is 1.</summary>
    public const int ReplicasMax = 7;

    /// <summary>The maximum number of vnodes of a cluster; the minimum is 1.</summary>
    public const int VNodesMax = 4_096;

    /// <summary>The longest drain of a node, in ms: one day.</summary>
    public const long DrainMsMax = 86_400_000;

    /// <summary>The most jobs of a lane that may run at once; the minimum is 1.</summary>
    public const int LaneConcurrencyMax = 64;

    /// <summary>The longest gap between two jobs of a lane, in ms: 30 days.</summary>
    public const long LaneGapMsMax = 2_592_000_000;

    /// <summary>The longest key of a lane for a job without an id. The braces and a generated id must also fit.
    /// </summary>
    public const int LaneKeyCodePointsMax = 222;

    /// <summary>The most lanes in a list; the minimum is 1.</summary>
    public const int LanesListedMax = 100;
}
