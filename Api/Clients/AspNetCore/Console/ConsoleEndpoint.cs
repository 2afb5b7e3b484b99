using System.Security.Claims;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using TimeMachine.Api.Http;

namespace TimeMachine.AspNetCore;

/// <summary>Serves a mapped console: its files, and under <c>api/</c> the operations that it may call. It sends them
/// with the application's client, which has the addresses, the credentials and the HTTP handler.</summary>
internal sealed partial class ConsoleEndpoint(ConsoleAccess access, IServiceProvider services)
{
    /// <summary>The route value that has the rest of the path.</summary>
    public const string PathValue = "timeMachinePath";

    private const string ApiPrefix = "api/";

    /// <summary>The page names its files in the query, so that a proxy can rename its path. A missing trailing slash
    /// causes no redirect, because some applications redirect to the path without it.</summary>
    private static readonly Lazy<ConsoleFile> Page = new(static () => ConsoleFile.Find(ConsoleFile.PageName)!
        .Replace("href=\"", "href=\"?file=")
        .Replace("src=\"", "src=\"?file=")
        .Replace("id=\"console\"", "id=\"console\" data-mapped"));

    private readonly ILogger _log = services.GetRequiredService<ILogger<ConsoleEndpoint>>();

    private TimeMachineClient Client => field ??= services.GetRequiredService<TimeMachineClient>();

    public async Task HandleAsync(HttpContext http)
    {
        var path = (string?)http.Request.RouteValues[PathValue] ?? "";
        if (!await access.AdmitAsync(http, isPage: path.Length == 0).ConfigureAwait(false))
        {
            return;
        }

        if (!path.StartsWith(ApiPrefix, StringComparison.Ordinal))
        {
            var name = path.Length > 0 ? path : http.Request.Query["file"].ToString();
            await WriteFileAsync(http, name).ConfigureAwait(false);
        }
        else if (await CallAsync(http, path[ApiPrefix.Length..]).ConfigureAwait(false) is { } reply)
        {
            await reply.WriteAsync(http.Response).ConfigureAwait(false);
        }
    }

    private static Task WriteFileAsync(HttpContext http, string name)
    {
        var file = name switch
        {
            "" => Page.Value,
            ConsoleFile.PageName => null,
            _ => ConsoleFile.Find(name),
        };
        return file is not null && (HttpMethods.IsGet(http.Request.Method) || HttpMethods.IsHead(http.Request.Method))
            ? file.WriteAsync(http, issuerAddresses: [])
            : ConsoleReply.Refusal(StatusCodes.Status404NotFound, "E026", "The console has no such file.")
                .WriteAsync(http.Response);
    }

    private static string NameOf(ClaimsPrincipal user) => user.Identity?.Name
        ?? user.FindFirstValue(ClaimTypes.NameIdentifier) ?? user.FindFirstValue("sub") ?? "unnamed";

    /// <summary>Returns null if the response was a stream of events, and has been written.</summary>
    private async Task<ConsoleReply?> CallAsync(HttpContext http, string path)
    {
        if (ConsoleAccess.IsCrossSite(http.Request))
        {
            return ConsoleReply.Forbidden("The console refuses requests from other sites. If you use plain HTTP, a "
                + "proxy must pass on the header Host, with its port.");
        }

        if (ConsolePath.NamesOf(path) is not { } names)
        {
            return ConsoleReply.Invalid("The path has an invalid name. Write a name with a slash or a percent sign as "
                + "a tilde and its base64url.");
        }

        if (ConsoleOperation.Find(http.Request.Method, names, Client.Database) is not { } operation)
        {
            return ConsoleReply.Forbidden(
                $"This console reaches only the jobs, schedules and routes of the database '{Client.Database}'.");
        }

        if (operation.IsChange && !await access.MayChangeAsync(http).ConfigureAwait(false))
        {
            return ConsoleReply.Forbidden("This console is read-only for you.");
        }

        var (request, refusal) = await ConsoleRequest.ReadAsync(http.Request, operation, names).ConfigureAwait(false);
        if (request is null)
        {
            return refusal;
        }

        // A node knows only the application's key. Log before sending, because the browser may disconnect.
        if (operation.IsChange)
        {
            var user = NameOf(http.User);
            LogChange(_log, user, operation.Method, request.Path);
            request = request with { User = operation == ConsoleOperation.BulkStart ? user : null };
        }

        try
        {
            return await SendAsync(http, operation, request).ConfigureAwait(false);
        }
        catch (TimeMachineException failure)
        {
            return ConsoleReply.Of(failure.Error);
        }
    }

    private async Task<ConsoleReply?> SendAsync(HttpContext http, ConsoleOperation operation, RestRequest request)
    {
        if (operation == ConsoleOperation.Events)
        {
            var stopping = services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
            var events = new ConsoleEvents(http, Client.Time, stopping);

            // The stream must outlast the time limit of a try, so it ignores the try's token.
            await RunAsync(request with
            {
                Accept = ConsoleEvents.MediaType,
                ReadBody = (content, _) => events.CopyAsync(content),
            }).ConfigureAwait(false);
            return null;
        }

        var response = await RunAsync(request).ConfigureAwait(false);
        var reply = ConsoleReply.Of(response);
        if (operation == ConsoleOperation.WhoAmI)
        {
            var mayChange = await access.MayChangeAsync(http).ConfigureAwait(false);
            return reply with { Body = ConsoleViews.CallerOf(response, NameOf(http.User), Client.Database, mayChange) };
        }

        if (operation == ConsoleOperation.Health)
        {
            return reply with { Body = ConsoleViews.HealthOf(response) };
        }

        return operation == ConsoleOperation.ErrorPage ? reply with { MediaType = "text/plain" } : reply;

        // The client's own SendAsync would take an operator's change for one that the application's code has made.
        Task<RestResponse> RunAsync(RestRequest sent) =>
            new RestCall(Client.Connection, sent).RunAsync(http.RequestAborted);
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "The user {User} sends {Method} {Path} from the console")]
    private static partial void LogChange(ILogger logger, string user, string method, string path);
}
