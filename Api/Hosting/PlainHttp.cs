namespace TimeMachine.Api.Hosting;

/// <summary>Warns when other machines can reach the REST interface without TLS.</summary>
public static partial class PlainHttp
{
    /// <summary>Logs the warning if one of the listen addresses calls for it.</summary>
    public static void WarnIfOpen(ILogger log, ApiOptions options, IEnumerable<string> addresses)
    {
        ArgumentNullException.ThrowIfNull(options);
        if (options.Enabled && ApiOptions.FindPlainAddress(addresses) is { } address)
        {
            LogOpen(log, address);
        }
    }

    [LoggerMessage(LogLevel.Warning, "The REST interface listens on {Address} without TLS. Others on the network can "
        + "read API keys and jobs. Set TimeMachine:Api:CertificateFile and TimeMachine:Api:KeyFile, or let only a "
        + "proxy with TLS reach this port.")]
    private static partial void LogOpen(ILogger log, string address);
}
