namespace TimeMachine.Api.Tls;

public sealed partial class CertificateWatch
{
    [LoggerMessage(LogLevel.Information, "The files of the {Certificate} certificate have changed. New connections use "
        + "them; the certificate expires on {ExpiresAt:yyyy-MM-dd}.")]
    private partial void LogRenewed(string certificate, DateTimeOffset expiresAt);

    [LoggerMessage(LogLevel.Error, "The new files of the {Certificate} certificate are not used: {Problem}. "
        + "The old ones stay in use.")]
    private partial void LogBad(string certificate, string problem);

    [LoggerMessage(LogLevel.Warning, "{Part} {Certificate} certificate expires on {ExpiresAt:yyyy-MM-dd}, in "
        + "{DaysLeft} days. {Remedy}.")]
    private partial void LogOld(
        string part, string certificate, DateTimeOffset expiresAt, double daysLeft, string remedy);

    [LoggerMessage(LogLevel.Error, "New connections between nodes are at risk: {Problem}.")]
    private partial void LogRefused(string problem);
}
