using TimeMachine.Grains.Interfaces.Validation;

namespace TimeMachine.Cli.Shell;

/// <summary>Says what to do about an error, in the terms of <c>tm</c>.</summary>
internal static class Hints
{
    /// <returns>Null if the error's own message says enough.</returns>
    public static string? For(TimeMachineException failure, Session session) => failure.Error switch
    {
        { MayHaveTakenEffect: true } => "Check the current state before you repeat the command.",
        { LacksToken: true } => null,
        { Status: null } when SecondTry.IsTimeout(failure) =>
            "The node may be overloaded or cut off. Add --retry-for 1m to keep trying, or more nodes with --url.",
        { Status: null } when failure.InnerException is HttpRequestException
        {
            HttpRequestError: not (HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError),
        } => "The address accepts connections. Check its port, its scheme and its certificate.",
        { Status: null } when session.Target is { IsLocal: true } or { Urls: [Session.DefaultUrl] } =>
            "Start the node, or a cluster for development with 'tm dev'. --url or --profile chooses another one.",
        { Status: null } => "Check that the node runs, and that the address is right.",
        { Code: "E024" } when session.Target is { Key: null, TokenFile: { } path } => $"The token is from {path}.",
        { Code: "E024" } when session.Credentials.LastToken is not null => "To sign in again, run 'tm login'.",
        { Code: "E024" } => "Give a valid API key with --key, $TIME_MACHINE_KEY or 'tm profile set'. "
            + "If the cluster uses OpenID Connect, give no key, and run 'tm login'.",
        { Code: "E001" } error when WebhookUrlRules.IsOfMove(error.Message) =>
            "Give them again with --header, --secret and --client-certificate. "
            + "To remove them, give --header none, --secret none, and an empty file as --client-certificate.",
        { Code: "E001", Details.Field: { } field } when session.OptionFor(field) is { } option
            && option != $"--{field}" => $"The option {option} sets {field}.",
        { Code: "E002" } => "'tm job list DATABASE COLLECTION' shows the jobs. Finished jobs disappear after a day. "
            + "A schedule keeps only its last ten, unless --keep-last says otherwise. "
            + "For a job of a lane, add --lane KEY. 'tm job search DATABASE --lane-id ID' finds it in any lane.",
        { Code: "E003" } => "'tm job replace' replaces the job, and 'tm job move' changes its time.",
        { Code: "E004", Details.Version: { } version } => $"The current version is {version}.",
        { Code: "E005", Details.Version: { } version, Details.State: JobState.Retrying } =>
            $"To change it anyway, add --if-version {version}. The recipient then gets it as a new job.",
        { Code: "E005" or "E006" or "E008", Details.State: { } state } =>
            $"The job is {state.ToString().ToLowerInvariant()}.",
        { Code: "E007" } => "Only a kept job can be replayed. --keep-succeeded of 'tm route update' or "
            + "'tm database set' keeps the jobs that succeed afterwards.",
        { Code: "E010" } => "'tm route list DATABASE' shows the routes, and 'tm route set' creates one.",
        { Code: "E012", Details.Unfinished: { } count } =>
            $"It has {count:N0}. End them with 'tm job cancel' and 'tm schedule delete'. With --force, the jobs "
            + "become dead, and the schedules skip their times.",
        { Code: "E031" } => "'tm route update' changes it.",
        { Code: "E070" } => "'tm schedule list DATABASE COLLECTION' shows the schedules.",
        { Code: "E071" } => "'tm schedule set' replaces it.",
        { Code: "E080" or "E081" } => "'tm operation list DATABASE' shows the operations.",
        { Code: { } code } => $"More: {session.Target.Urls[0].TrimEnd('/')}/errors/{code}",
        _ => null,
    };
}
