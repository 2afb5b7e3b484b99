using TimeMachine.Core.Catalog;
using TimeMachine.Grains.Interfaces.Validation;
using ErrorReply = TimeMachine.Grains.Interfaces.ErrorReply;

namespace TimeMachine.Grains.Front;

/// <summary>Keeps the stored credentials of a route from following it to another scheme, host or port.</summary>
internal static class RouteOrigins
{
    /// <summary>Returns whether <see cref="Check"/> could refuse an edit for some stored route.</summary>
    public static bool MayCarryCredentials(RouteEdit edit) => edit.Fields.HasFlag(RouteFields.WebhookUrl)
        && !edit.Values.IsPull && (KeepsHeaders(edit) || KeepsSecrets(edit) || KeepsCertificate(edit));

    /// <summary>Returns the refusal of an edit that sets the URL, or null.</summary>
    public static ErrorReply? Check(RouteEdit edit, Route stored)
    {
        (string Field, bool IsCarried)[] credentials =
        [
            ("headers", stored.Headers.Count > 0 && KeepsHeaders(edit)),
            ("secrets", stored.Secrets.Count > 0 && KeepsSecrets(edit)),
            ("client_certificate", stored.ClientCertificate.Length > 0 && KeepsCertificate(edit)),
        ];
        var carried = credentials.Where(static one => one.IsCarried).Select(static one => one.Field).ToList();
        return WebhookUrlRules.CheckMove(stored.WebhookUrl, edit.Values.WebhookUrl, carried);
    }

    private static bool KeepsHeaders(RouteEdit edit) =>
        !edit.Fields.HasFlag(RouteFields.Headers) || edit.Values.Headers.Any(static header => header.Value is "");

    private static bool KeepsSecrets(RouteEdit edit) =>
        !edit.Fields.HasFlag(RouteFields.Secrets) || edit.Values.Secrets.Any(static secret => secret.IsEmpty);

    private static bool KeepsCertificate(RouteEdit edit) => !edit.Fields.HasFlag(RouteFields.ClientCertificate);
}
