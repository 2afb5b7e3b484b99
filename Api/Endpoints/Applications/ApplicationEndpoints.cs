using Microsoft.AspNetCore.Mvc;
using TimeMachine.Api.Access;
using TimeMachine.Api.Endpoints.Declarations;
using TimeMachine.Api.Endpoints.Workers;
using TimeMachine.Api.Hosting;

namespace TimeMachine.Api.Endpoints.Applications;

/// <summary>The operations on the declarations of applications.</summary>
internal sealed partial class ApplicationEndpoints(
    IGrainFactory grains, TimeProvider time, ILogger<ApplicationEndpoints> log, ProcessEnded? hasEnded = null)
{
    private const int LoggedChangesMax = 100;

    /// <summary>Only the package of the local node sends it: see docs/formats/local-directory.md.</summary>
    private const string FreeDirectory = "Time-Machine-Directory-Was-Free";

    /// <summary>The endpoints are created before the node opens its disk.</summary>
    private readonly long _createdAtMs = time.GetUtcNow().ToUnixTimeMilliseconds();

    public void Map(RouteGroupBuilder api)
    {
        api.MapPost("/application/{db}/{id}", DeclareAsync).WithName("declareApplication")
            .WithMetadata(new RequiredScope(ApiScope.Write, []) { Alternative = ApiScope.Admin });
        api.MapGet("/application/{db}", ListAsync).WithName("listApplications").RequireScope(ApiScope.Read)
            .ReservePage();
    }

    /// <summary>Declare an application's routes and schedules</summary>
    /// <remarks>Compares the declarations with those of the application's earlier versions, and applies the difference.
    /// An operator's changes of other fields stay. Repeating the request is safe, also after an error, which may have
    /// left a part applied. Changing a route needs the scope <c>admin</c>, which is enough if there are no schedules.
    /// </remarks>
    /// <response code="200">The request was carried out, apart from the declarations in <c>refused</c>.</response>
    [Body("""{"instance":"swagger","phase":"starting","routes":[]}""", BytesMax = ApplicationRequest.BytesMax)]
    [Errors(ErrorCodes.RouteDeleted, ErrorCodes.VNodeFull, ErrorCodes.StorageFull, ErrorCodes.DatabaseRoutesFull)]
    [Errors(ErrorCodes.DatabaseJobsFull, ErrorCodes.DatabaseBytesFull)]
    private async Task<ApiResult<DeclarationResultResponse>> DeclareAsync(
        string db, string id, ApplicationRequest body, ApiCall call, HttpRequest request)
    {
        if ((body.Check(out var wanted) ?? ScheduleRules.CheckId(id)) is { } invalid)
        {
            return invalid;
        }

        var context = new DeclarationContext(grains, db, call.Caller, InstanceOf(id, body, wanted, request), hasEnded);
        var run = new DeclarationRun(context);
        try
        {
            await run.RunAsync();
            return new(new DeclarationResultResponse(run, context.Report));
        }
        catch (RefusedException refusal)
        {
            // An error has no list of changes, so the application cannot log these.
            if (!context.Report.Changes.IsEmpty)
            {
                LogChanges(id, db, string.Join(' ', context.Report.Changes.Take(LoggedChangesMax)));
            }

            return refusal.Error;
        }
        finally
        {
            call.IsAudited = context.Report.HasWrittenRoute;
        }
    }

    /// <summary>List the applications of a database</summary>
    /// <remarks>Shows which application declares which fields of routes and schedules. A page can be shorter than
    /// <c>limit</c>, or empty. Only the last page has no <c>cursor</c>.</remarks>
    private async Task<ApiResult<ApplicationPageResponse>> ListAsync(
        string db,
        [FromQuery, Range(1, Limits.PageItemsMax), Description(Paging.Limit)] int? limit,
        [FromQuery, Description(Paging.Cursor)] string? cursor)
    {
        var page = await grains.Schedules(db, ReservedNames.Declarations).ListAsync(Paging.QueryOf(limit, cursor));
        var all = RecordStore.RecordsOf(page)
            .Select(static one => new ListedApplicationResponse(one.Name, one.Record));
        return new(new ApplicationPageResponse(all, page.Cursor), page.Error);
    }

    private Instance InstanceOf(string name, ApplicationRequest body, List<WantedState> wanted, HttpRequest request) =>
        new(name, body.Instance!, wanted)
        {
            Phase = body.Phase is { } phase ? Enum.Parse<Phase>(phase, ignoreCase: true) : Phase.Started,
            Build = body.Version,
            HasDefaultName = body.DefaultName ?? false,
            Lock = WorkerHeaders.ProcessOf(request),
            FoundDirectoryFree = request.Headers.ContainsKey(FreeDirectory),
            PutByCalls = [.. (body.PutSchedules ?? []).OfType<string>().Select(static path => new DeclaredKey(path))],
            Seen = Sightings.Parse(body.Seen),
            WaitedMs = body.WaitedMs ?? 0,
            OwnNodeSinceMs = WorkerHeaders.ProcessOf(request) is not null && body.BeganAt <= _createdAtMs
                ? _createdAtMs
                : null,
            Aborted = request.HttpContext.RequestAborted,
        };

    [LoggerMessage(LogLevel.Information, "A request of {Application} in {Database} has ended early. {Changes}")]
    private partial void LogChanges(string application, string database, string changes);
}
