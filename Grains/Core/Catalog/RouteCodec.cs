using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Catalog;

/// <summary>Encodes and decodes routes. Format: docs/formats/system.md.</summary>
public static class RouteCodec
{
    public const byte FormatVersion = 1;

    /// <summary>The version of a route that ends with <see cref="Route.OnDead"/>. Other routes keep version 1, which
    /// all nodes read.</summary>
    private const byte OnDeadVersion = 2;

    /// <summary>The version of a pull route. It ends with <see cref="Route.OnDead"/>, even if that is empty, and
    /// <see cref="Route.LeaseMs"/>.</summary>
    private const byte PullVersion = 3;

    /// <summary>The version of a route of either type that keeps responses or delivered jobs. These two flags follow
    /// the fields of version 3.</summary>
    private const byte KeepVersion = 4;

    /// <summary>The version of a route with opening hours. They follow the fields of version 4.</summary>
    private const byte HoursVersion = 5;

    /// <summary>Is added to the version of a route that <see cref="Route.IsPausedByRestore"/>.</summary>
    private const byte RestorePauseFlag = 0x80;

    public static void Write(ByteWriter writer, Route route)
    {
        var version = VersionOf(route);
        writer.U8((byte)(version | (route.IsPausedByRestore ? RestorePauseFlag : 0)));
        writer.Bytes(route.Key.Bytes);
        writer.VarI64(route.Revision.Value);
        writer.VarI64(route.Created.Value);
        WriteText(writer, route.WebhookUrl);
        writer.U8((byte)route.Mode);
        writer.VarInt(route.TimeoutMs);
        writer.VarInt(route.AttemptsMax);
        writer.VarI64(route.RetryForMs);
        writer.VarInt(route.BackoffInitialMs);
        writer.VarInt(route.BackoffMaxMs);
        writer.VarInt(route.Concurrency);
        writer.VarInt(route.RatePerSecond);
        writer.Bool(route.IsPaused);
        writer.Bool(route.IsDeleting);
        writer.Bool(route.IsDeleteForced);
        writer.Bool(route.PrefersNew);
        WriteRequest(writer, route);
        writer.VarInt(route.Secrets.Count);
        foreach (var secret in route.Secrets)
        {
            writer.Bytes(secret.Span);
        }

        if (version >= OnDeadVersion)
        {
            writer.Bytes(route.OnDead.Bytes);
        }

        if (version >= PullVersion)
        {
            writer.VarInt(route.LeaseMs);
        }

        if (version >= KeepVersion)
        {
            writer.Bool(route.KeepsResponses);
            writer.Bool(route.KeepsDelivered);
        }

        route.Hours?.Write(writer);
    }

    /// <summary>Reads a route; fails the reader and returns null if a field is not within its limits.</summary>
    public static Route? Read(ref ByteReader reader)
    {
        var route = ReadDraft(ref reader);
        if (route is not null && !IsValid(route))
        {
            reader.Fail();
        }

        return reader.Failed ? null : route;
    }

    /// <summary>Reads the values of a <see cref="RouteEdit"/>: fields that it does not set may be empty.</summary>
    public static Route? ReadDraft(ref ByteReader reader)
    {
        var versionAndFlag = reader.U8();
        var version = versionAndFlag & ~RestorePauseFlag;
        var isKey = RouteKey.TryDecode(reader.Bytes(RouteKey.BytesMax), out var key);
        if (version is < FormatVersion or > HoursVersion || !isKey)
        {
            reader.Fail();
            return null;
        }

        var route = new Route
        {
            Key = key,
            Revision = new CommandNumber(reader.VarI64()),
            Created = new CommandNumber(reader.VarI64()),
            WebhookUrl = ReadText(ref reader, RouteLimits.WebhookUrlBytesMax),
            Mode = (DeliveryMode)reader.U8(),
            TimeoutMs = ReadTimeoutMs(ref reader, isPull: version >= PullVersion),
            AttemptsMax = reader.VarInt(RouteLimits.AttemptsMaxMax),
            RetryForMs = reader.VarI64(),
            BackoffInitialMs = reader.VarInt(RouteLimits.BackoffMsMax),
            BackoffMaxMs = reader.VarInt(RouteLimits.BackoffMsMax),
            Concurrency = reader.VarInt(RouteLimits.ConcurrencyMax),
            RatePerSecond = reader.VarInt(RouteLimits.RatePerSecondMax),
            IsPaused = reader.Bool(),
            IsPausedByRestore = (versionAndFlag & RestorePauseFlag) != 0,
            IsDeleting = reader.Bool(),
            IsDeleteForced = reader.Bool(),
            PrefersNew = reader.Bool(),
            Method = ReadText(ref reader, RouteLimits.MethodBytesMax),
            Headers = ReadHeaders(ref reader),
            Authorities = ReadText(ref reader, RouteLimits.PemBytesMax),
            ClientCertificate = ReadText(ref reader, RouteLimits.PemBytesMax),
            Secrets = ReadSecrets(ref reader),
            OnDead = version == FormatVersion ? default : reader.Route(mayBeEmpty: version >= PullVersion),
            LeaseMs = version >= PullVersion ? reader.VarInt(RouteLimits.LeaseMsMax) : 0,
            KeepsResponses = version >= KeepVersion && reader.Bool(),
            KeepsDelivered = version >= KeepVersion && reader.Bool(),
            Hours = version >= HoursVersion ? WeeklyHours.Read(ref reader) : null,
        };
        if (version != VersionOf(route))
        {
            reader.Fail();
        }

        return reader.Failed ? null : route;
    }

    /// <summary>Returns the total bytes of a route's strings and secrets. Its row is about 60 bytes larger.</summary>
    public static int BytesOf(Route route)
    {
        var bytes = route.Key.Bytes.Length + BytesOf(route.WebhookUrl) + BytesOf(route.Method)
            + BytesOf(route.Authorities) + BytesOf(route.ClientCertificate) + route.OnDead.Bytes.Length;
        foreach (var header in route.Headers)
        {
            bytes += BytesOf(header.Name) + BytesOf(header.Value);
        }

        foreach (var secret in route.Secrets)
        {
            bytes += secret.Length;
        }

        return bytes + (route.Hours?.Bytes ?? 0);
    }

    /// <summary>Returns whether all fields are within <see cref="RouteLimits"/>.</summary>
    public static bool IsValid(Route route) =>
        !route.Key.IsEmpty
        && (route.OnDead.IsEmpty || route.OnDead.Database == route.Key.Database)
        && route.Mode is DeliveryMode.AtLeastOnce or DeliveryMode.AtMostOnce
        && (route.IsPull ? IsValidPull(route) : IsText(route.WebhookUrl, 1, RouteLimits.WebhookUrlBytesMax))
        && route.TimeoutMs >= 1 && IsTimeoutAllowed(route.TimeoutMs, route.IsPull)
        && IsIn(route.AttemptsMax, 1, RouteLimits.AttemptsMaxMax)
        && route.RetryForMs is >= 1 and <= RouteLimits.RetryForMsMax
        && IsIn(route.BackoffInitialMs, 0, RouteLimits.BackoffMsMax)
        && IsIn(route.BackoffMaxMs, 0, RouteLimits.BackoffMsMax)
        && IsIn(route.Concurrency, 0, RouteLimits.ConcurrencyMax)
        && IsIn(route.RatePerSecond, 0, RouteLimits.RatePerSecondMax)
        && IsText(route.Method, 1, RouteLimits.MethodBytesMax)
        && IsText(route.Authorities, 0, RouteLimits.PemBytesMax)
        && IsText(route.ClientCertificate, 0, RouteLimits.PemBytesMax)
        && AreHeadersValid(route.Headers)
        && IsIn(route.Secrets.Count, 0, RouteLimits.SecretsMax)
        && AreSecretsValid(route.Secrets)
        && route.Hours is null or { IsValid: true }
        && BytesOf(route) <= RouteLimits.RouteBytesMax;

    private static bool IsValidPull(Route route) =>
        route is { WebhookUrl: "", Headers.Count: 0, Secrets.Count: 0 }
        && route is { Authorities: "", ClientCertificate: "" }
        && IsIn(route.LeaseMs, RouteLimits.LeaseMsMin, RouteLimits.LeaseMsMax);

    private static byte VersionOf(Route route) => route switch
    {
        { HasHours: true } => HoursVersion,
        { KeepsResponses: true } or { KeepsDelivered: true } => KeepVersion,
        { IsPull: true } => PullVersion,
        { OnDead.IsEmpty: false } => OnDeadVersion,
        _ => FormatVersion,
    };

    private static bool IsTimeoutAllowed(int timeoutMs, bool isPull) => isPull
        ? timeoutMs is <= RouteLimits.PullTimeoutMsMax or RouteLimits.NoTimeoutMs
        : timeoutMs <= RouteLimits.TimeoutMsMax;

    private static int ReadTimeoutMs(ref ByteReader reader, bool isPull)
    {
        var timeoutMs = reader.VarInt();
        if (!IsTimeoutAllowed(timeoutMs, isPull))
        {
            reader.Fail();
        }

        return timeoutMs;
    }

    private static int BytesOf(string text) => System.Text.Encoding.UTF8.GetByteCount(text);

    private static void WriteRequest(ByteWriter writer, Route route)
    {
        WriteText(writer, route.Method);
        writer.VarInt(route.Headers.Count);
        foreach (var header in route.Headers)
        {
            WriteText(writer, header.Name);
            WriteText(writer, header.Value);
        }

        WriteText(writer, route.Authorities);
        WriteText(writer, route.ClientCertificate);
    }

    private static void WriteText(ByteWriter writer, string text) =>
        writer.Bytes(System.Text.Encoding.UTF8.GetBytes(text));

    private static string ReadText(ref ByteReader reader, int bytesMax) =>
        System.Text.Encoding.UTF8.GetString(reader.Bytes(bytesMax));

    private static RouteHeader[] ReadHeaders(ref ByteReader reader)
    {
        var headers = new RouteHeader[reader.VarInt(RouteLimits.HeadersMax)];
        for (var i = 0; i < headers.Length; i++)
        {
            headers[i] = new RouteHeader(
                ReadText(ref reader, RouteLimits.HeaderNameBytesMax),
                ReadText(ref reader, RouteLimits.HeaderValueBytesMax));
        }

        return headers;
    }

    private static bool IsText(string text, int bytesMin, int bytesMax) =>
        IsIn(BytesOf(text), bytesMin, bytesMax);

    private static bool AreHeadersValid(IReadOnlyList<RouteHeader> headers)
    {
        foreach (var header in headers)
        {
            if (!IsText(header.Name, 1, RouteLimits.HeaderNameBytesMax)
                || !IsText(header.Value, 1, RouteLimits.HeaderValueBytesMax))
            {
                return false;
            }
        }

        return headers.Count <= RouteLimits.HeadersMax;
    }

    private static bool AreSecretsValid(IReadOnlyList<ReadOnlyMemory<byte>> secrets)
    {
        foreach (var secret in secrets)
        {
            if (!IsIn(secret.Length, 1, RouteLimits.SecretBytesMax))
            {
                return false;
            }
        }

        return true;
    }

    private static bool IsIn(int value, int min, int max) => value >= min && value <= max;

    private static ReadOnlyMemory<byte>[] ReadSecrets(ref ByteReader reader)
    {
        var secrets = new ReadOnlyMemory<byte>[reader.VarInt(RouteLimits.SecretsMax)];
        for (var i = 0; i < secrets.Length; i++)
        {
            secrets[i] = reader.Bytes(RouteLimits.SecretBytesMax).ToArray();
        }

        return secrets;
    }
}
