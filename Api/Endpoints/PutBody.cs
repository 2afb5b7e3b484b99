using System.Text;
using TimeMachine.Api.Endpoints.Databases;
using TimeMachine.Api.Endpoints.Jobs;
using TimeMachine.Api.Endpoints.Routes;
using TimeMachine.Api.Endpoints.Schedules;

namespace TimeMachine.Api.Endpoints;

/// <summary>The fields and rules of a PUT, with which <c>tm</c> checks a whole file before it sends anything.</summary>
public sealed class PutBody
{
    private readonly Type _request;
    private readonly Func<object, string, bool, object> _predict;

    private PutBody(Type request, Type response, Func<object, string, bool, object> predict)
    {
        (_request, _predict) = (request, predict);
        Fields = StrictJson.FieldsOf(request).ToDictionary(field => field.Name, field => field.PropertyType);
        ReadOnlyFields = [.. NamesOf(response).Except(Fields.Keys)];
    }

    /// <summary>The body of a route.</summary>
    public static PutBody Route => field ??= new(typeof(RoutePatchRequest), typeof(RouteResponse), PredictRoute);

    /// <summary>The body of a schedule. Its timing is checked only by a node, which has the time zones.</summary>
    public static PutBody Schedule =>
        field ??= new(typeof(ScheduleSpecRequest), typeof(ScheduleResponse), PredictSchedule);

    /// <summary>The limits of a database.</summary>
    public static PutBody Database =>
        field ??= new(typeof(DatabaseSpecRequest), typeof(DatabaseResponse), PredictDatabase);

    /// <summary>The fields of a schedule that its preview takes.</summary>
    public static IReadOnlyList<string> TimingFields => field ??= [.. NamesOf(typeof(SchedulePreviewRequest))];

    /// <summary>The fields that the GET of a job may return.</summary>
    public static IReadOnlyList<string> ShownJobFields => field ??= [.. NamesOf(typeof(JobResponse))];

    /// <summary>The fields that the body may set, with their types.</summary>
    public IReadOnlyDictionary<string, Type> Fields { get; }

    /// <summary>The fields that only a GET returns.</summary>
    public IReadOnlyList<string> ReadOnlyFields { get; }

    /// <summary>Returns what a GET would show after the PUT: the fields with their defaults, without credentials.
    /// </summary>
    /// <param name="id">The last name in the path.</param>
    /// <param name="json">The body.</param>
    /// <param name="isNew">Whether the PUT creates the object, so that there are no credentials to keep.</param>
    /// <param name="problem">Why a node would refuse the body. The result is then null.</param>
    public string? Predict(string id, string json, bool isNew, out string? problem)
    {
        var result = StrictJson.Read(Encoding.UTF8.GetBytes(json), _request, out var refusal) is { } body
            ? _predict(body, id, isNew)
            : refusal!;
        problem = (result as ErrorReply)?.Message;
        return problem is null ? JsonSerializer.Serialize(result, ApiJson.Strict.GetTypeInfo(result.GetType())) : null;
    }

    /// <summary>Returns the credentials of which a valid PUT of a route keeps all or a part.</summary>
    /// <param name="id">The last name in the path.</param>
    /// <param name="json">The body.</param>
    public static IEnumerable<string> KeptCredentials(string id, string json)
    {
        var route = (RoutePatchRequest)StrictJson.Read(Encoding.UTF8.GetBytes(json), typeof(RoutePatchRequest), out _)!;
        route.Check(id, out var spec);
        (string Field, bool IsKept)[] credentials =
        [
            ("headers", spec.Headers?.Any(static header => header.Value is null or "") != false),
            ("secrets", spec.Secrets?.Contains("") != false),
            ("client_certificate", spec.ClientCertificate is null),
        ];
        return credentials.Where(static one => one.IsKept).Select(static one => one.Field);
    }

    private static IEnumerable<string> NamesOf(Type type) => StrictJson.FieldsOf(type).Select(field => field.Name);

    private static object PredictSchedule(object body, string id, bool isNew) =>
        ((ScheduleSpecRequest)body).Check(id, out var spec)
        ?? (object)new ScheduleResponse(new("", ""), new Schedule { Spec = spec });

    private static object PredictDatabase(object body, string id, bool isNew) =>
        ((DatabaseSpecRequest)body).Check(id, out var spec) ?? (object)new DatabaseLimits(spec);

    private static object PredictRoute(object body, string id, bool isNew)
    {
        var route = (RoutePatchRequest)body;
        if ((route.Check(id, out var spec) ?? RouteRules.Check(spec, isNew)) is { } refusal)
        {
            return refusal;
        }

        // A request accepts a response, and drops its read-only fields. So the costly forecast is skipped.
        var shown = new RouteResponse(RouteDefaults.Apply(database: "", spec), hasForecast: false);
        var json = JsonSerializer.SerializeToUtf8Bytes(shown, ApiJson.Strict.GetTypeInfo<RouteResponse>());
        var predicted = JsonSerializer.Deserialize(json, ApiJson.Strict.GetTypeInfo<RoutePatchRequest>())!;

        // These two get no default: the id is in the path, and a PUT without a pause keeps the stored one.
        predicted.Id = route.Id;
        predicted.Paused = route.Paused;
        return predicted;
    }
}
