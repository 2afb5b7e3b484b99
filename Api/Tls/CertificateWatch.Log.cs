namespace TimeMachine.Api.Tls;

public sealed partial class CertificateWatch
{
    [LoggerMessage(LogLevel.Information, "The files of the {Certificate} certificate have changed. New connections use "
        + "them; the certificate expires on {ExpiresAt:yyyy-MM-dd}.")]
    private partial void LogRenewed(string certificate, DateTimeOffset expiresAt);

    [LoggerMessage(LogLevel.Error, "The new files of the {Certificate} certificate are not used: {Problem}. "
        + "The old ones stay in use.")]
    private partial void LogBad(string certificate, string problem);

    [LoggerMessage(LogLevel.Warning, "The {Certificate} certificate expires on {ExpiresAt:yyyy-MM-dd}, in {DaysLeft} "
        + "days. Replace its files; no restart is needed.")]
    private partial void LogOld(string certificate, DateTimeOffset expiresAt, double daysLeft);
}
