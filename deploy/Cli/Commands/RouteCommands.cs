using System.Security.Cryptography;
using System.Text.Json.Nodes;

namespace TimeMachine.Cli.Commands;

internal sealed class RouteCommands(Session session)
{
    /// <summary>A change waits for all nodes.</summary>
    private static readonly TimeSpan ExtraTime = TimeSpan.FromSeconds(20);

    /// <summary>A test waits for the recipient.</summary>
    private static readonly TimeSpan TestTime = TimeSpan.FromSeconds(70);

    private readonly Symbols _shared = new(session);
    private readonly NodeWarnings _warnings = new(session);
    private readonly Argument<string> _id = new("route") { Description = "The route's id, such as hook" };
    private readonly Option<bool> _pull = new("--pull")
    {
        Description = "Workers pull the jobs, for example with 'tm work'. Replaces --webhook-url",
    };

    private readonly HoursOptions _hours = new();
    private readonly RetryOptions _retries = new(session);
    private readonly Field[] _settings =
    [
        Field.ListOrNone(
            "--secret",
            "secrets",
            "whsec_...|keep|none|@file",
            "Signs the requests. 'tm route new-secret' makes one. To replace one, give the new one and then 'keep'",
            static (text, session) => text == "keep" ? "null" : Values.Quoted(CredentialOf(text, session).Trim())),
        Field.ListOrNone(
            "--header", "headers", "'Name: value'|none", "A header of each request. May be repeated", HeaderOf),
        Field.Choice("--method", "method", "Default: POST", "POST", "PUT", "PATCH"),
        Field.Choice("--mode", "mode", "Default: at_least_once", "at_least_once", "at_most_once"),
        Field.DurationOrNone(
            "--timeout",
            "timeout_ms",
            "How long an attempt may take. A pull route can have 'none'. Default: 10s, or 1h with --pull"),
        Field.Duration("--lease", "lease_ms", "With --pull: the first lease of a job. Default: 5s"),
        Field.Number(
            "--attempts-max",
            "attempts_max",
            "A job is dead after this number of failed requests. Failures to connect do not count. Default: 1000"),
        Field.Duration("--give-up-after", "retry_for_ms", "How long a failing job is tried. Default: 3d"),
        Field.Duration(
            "--backoff-initial",
            "backoff_initial_ms",
            "The longest pause after the first failure. Pauses are random, and this limit doubles. Default: 1s"),
        Field.Duration("--backoff-max", "backoff_max_ms", "The longest pause between attempts. Default: 10m"),
        Field.Number("--concurrency", "concurrency", "The most open requests. Default: no limit"),
        Field.Number("--rate", "rate_per_s", "The most requests in any second. Default: no limit"),
        Field.Switch("--paused", "paused", "Whether the jobs wait"),
        Field.Switch("--prefer-new", "prefer_new", "Whether new jobs go first after an interruption"),
        Field.Switch("--keep-responses", "keep_responses", "Whether a failed attempt keeps 1 KiB of the response"),
        Field.Switch("--keep-succeeded", "keep_delivered", "Whether succeeded jobs are kept for 'tm job replay'"),
        Field.Text("--on-dead", "on_dead", "route", "Another route that is notified of dead and unknown jobs"),
        Field.File("--authorities", "authorities", "The certificate authorities to trust (PEM)"),
        Field.File("--client-certificate", "client_certificate", "A client certificate with its private key (PEM)"),
    ];

    private string Routes => RestPath.Of("route", session.Get(_shared.Database));

    private string Path => Routes + RestPath.Of(session.Get(_id));

    public static Command Create(Session session)
    {
        var routes = new RouteCommands(session);
        return Symbols.Group(
            "route",
            "Say where jobs are sent, and how fast",
            routes.Set(),
            routes.CreateRoute(),
            routes.Update(),
            routes.Get(),
            routes.List(),
            routes.Test(),
            routes.Switch("pause", "Stop sending the jobs of a route. They wait"),
            routes.Switch("resume", "Send the jobs of a paused route again"),
            routes.Delete(),
            routes.NewSecret());
    }

    public static string DrawSecret() => "whsec_" + Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));

    private static Field Address() => Field.Text("--webhook-url", "webhook_url", "url", "The recipient's address");

    private Command Set()
    {
        Field[] fields = [Address(), .. _settings, .. _hours.Fields];
        return session.Command(
            "set",
            """
            Create a route, or replace its settings

              tm route set shop hook --webhook-url https://shop.example/hook --secret whsec_...
              tm route set shop reports --pull --timeout 6h
              tm route set shop emails --pull --retries 10 --over 4h
              tm route set shop calls --pull --open 'mon-fri 09:00-17:00' --zone Europe/Berlin --closed 2030-12-25

            Settings that you leave out get their defaults, so opening hours are removed. 'update' keeps them.
            Secrets, headers, certificates and a pause are always kept. For another host, give the credentials again,
            or remove them with --secret none, --header none and an empty file as --client-certificate.
            """,
            [_shared.Database, _id, _pull, .. fields, .. _retries.All, _shared.IfVersion],
            () => ChangeAsync(HttpMethod.Put, Path, Field.ObjectOf(ReadRoute(fields))));
    }

    private Command CreateRoute()
    {
        Field[] fields = [Address(), .. _settings, .. _hours.Fields];
        return session.Command(
            "create",
            "Create a route. Fails if a different one has this id",
            [_shared.Database, _id, _pull, .. fields, .. _retries.All],
            () => ChangeAsync(HttpMethod.Post, Routes, Field.ObjectOf(
                ReadRoute(fields).Append(new("id", Values.Quoted(session.Get(_id)))))));
    }

    private Dictionary<string, string> ReadRoute(Field[] fields)
    {
        var body = Field.Nest(Field.Read(session, fields));
        if (session.Get(_pull) == body.ContainsKey("webhook_url"))
        {
            throw new FormatException("Either --webhook-url or --pull is required, but not both.");
        }

        _retries.AddTo(body);
        if (session.Get(_pull))
        {
            body["type"] = Values.Quoted("pull");
        }

        return body;
    }

    private Command Update()
    {
        Field[] fields = [Address(), .. _settings, .. _hours.Fields];
        var patch = new Patch(session, fields, optional: [.. _settings, .. _hours.Optional])
        {
            Additions = [_hours.AddClosed],
            AddDerived = _retries.AddTo,
        };
        return session.Command(
            "update",
            """
            Change some settings of a route, and keep the others

              tm route update shop calls --add-closed 2030-12-26

            --open and --closed replace the whole list. '--reset hours' removes the opening hours.
            """,
            [_shared.Database, _id, .. fields, .. _retries.All, _hours.AddClosed, patch.Reset, _shared.IfVersion],
            async () =>
            {
                var request = await patch.RequestAsync(Path, _shared.Change)
                    ?? throw new FormatException("Give a setting to change. See 'tm route update --help'.");
                return await ChangeAsync(request);
            });
    }

    private Command Get() => session.Command(
        "get",
        "Show a route and when it gives up, without its credentials",
        [_shared.Database, _id],
        () => session.ShowAsync(new(HttpMethod.Get, Path)));

    private Command List() => session.ListCommand(
        "list",
        "List the routes of a database",
        [_shared.Database, _shared.Limit],
        () => _shared.ListAsync(
            session.ListAsync(Routes, "routes"),
            "id", "webhook_url", "paused", "mode", "concurrency", "rate_per_s", "type", "open_now"));

    private Command Test()
    {
        var meta = Field.Json("--data", "meta", "The body of the request. Default: {}");
        return session.Command(
            "test",
            "Send one request through a route now, and show the status. With --keep-responses on the route, a "
                + "failed test also shows the response",
            [_shared.Database, _id, meta],
            async () =>
            {
                var request = new RestRequest(HttpMethod.Post, Path + "/test", Field.BodyOf(session, [meta]));
                var result = await session.SendAsync(request with { ExtraTime = TestTime, IsRepeatable = false });
                session.Output.WriteObject(result);
                var isAccepted = result.TryGetProperty("status", out var status) && status.GetRawText()[0] == '2';
                session.Note(isAccepted ? null : "The test has failed.");
                return isAccepted ? ExitStatus.Done : ExitStatus.Refused;
            });
    }

    private Command Switch(string name, string description) => session.Command(
        name, description, [_shared.Database, _id], () => ChangeAsync(HttpMethod.Post, $"{Path}/{name}", null));

    private Command Delete()
    {
        var force = new Option<bool>("--force")
        {
            Description = "Deletes the route even if it has unfinished jobs. They become dead",
        };
        return session.Command(
            "delete",
            "Delete a route",
            [_shared.Database, _id, force, _shared.IfVersion],
            () => ChangeAsync(HttpMethod.Delete, Path + (session.Get(force) ? "?force=true" : ""), null));
    }

    private Command NewSecret() => session.Command("new-secret", "Print a random secret for --secret", [], () =>
    {
        var secret = DrawSecret();
        session.Output.WriteResult(secret, Output.ElementOf(new JsonObject { ["secret"] = secret }));
        return Task.FromResult(ExitStatus.Done);
    });

    private Task<int> ChangeAsync(HttpMethod method, string path, string? body) =>
        ChangeAsync(new(method, path, body) { Options = _shared.Change });

    private async Task<int> ChangeAsync(RestRequest request)
    {
        var status = await _warnings.ShowAsync(request with { ExtraTime = ExtraTime });
        if (session.Output.IsTable && RetryOptions.AreChangedBy(request.Json))
        {
            await _retries.ExplainAsync(Path);
        }

        return status;
    }

    /// <summary>A shell fills in no variable between single quotes. The content of a file is sent as it is.</summary>
    private static string CredentialOf(string text, Session session) =>
        text.StartsWith('@') ? Input.TextOf(text, session) : Placeholders.Fill(text, session.Terminal.Variable);

    private static string HeaderOf(string text, Session session) =>
        CredentialOf(text, session).Split(':', 2, StringSplitOptions.TrimEntries) is [var name, var value]
            ? $$"""{"name":{{Values.Quoted(name)}},"value":{{Values.Quoted(value)}}}"""
            : throw new FormatException("Write a header like 'Authorization: Bearer abc', or give @ and a file.");
}
