using System.Globalization;
using System.Reflection;
using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.SwaggerGen;
using TimeMachine.Api.Access;
using TimeMachine.Api.Endpoints;
using TimeMachine.Api.Http;

namespace TimeMachine.Api.Documents;

/// <summary>Documents the errors of an operation. Each has an example, made by the code that makes real errors.
/// </summary>
internal static class ErrorResponses
{
    private const long Version = 131_072;

    /// <summary>These statuses depend on the request. All others share one response, so that the page stays short.
    /// </summary>
    private static readonly int[] StatusesOfRequests = [400, 404, 409, 410, 412];

    public static void Add(OpenApiResponses responses, Operation rules, bool takesKey, OperationFilterContext context)
    {
        var own = context.MethodInfo.GetCustomAttributes<ErrorsAttribute>().SelectMany(errors => errors.Codes);
        var byStatus = CommonCodes(rules, takesKey).Concat(own)
            .GroupBy(ErrorMessages.StatusOf).OrderBy(codes => codes.Key).ToList();
        foreach (var codes in byStatus.Where(codes => StatusesOfRequests.Contains(codes.Key)))
        {
            var description = string.Join(", ", codes.Select(NameOf));
            responses[codes.Key.ToString(CultureInfo.InvariantCulture)] = Response(description, codes, rules, context);
        }

        var others = byStatus.Where(codes => !StatusesOfRequests.Contains(codes.Key)).ToList();
        var statuses = string.Join(
            ", ", others.Select(codes => codes.Key).Union([StatusCodes.Status500InternalServerError]).Order());
        var rest = Response($"Other errors: {statuses}", others.SelectMany(codes => codes), rules, context);
        var seconds = new OpenApiSchema
        {
            Type = JsonSchemaType.Integer,
            Format = "int64",
            Minimum = "1",
            Description = "With 429 and 503: wait this number of seconds before you try again.",
        };
        var retryAfter = new OpenApiHeader { Schema = seconds };
        rest.Headers = new Dictionary<string, IOpenApiHeader> { ["Retry-After"] = retryAfter };
        responses["default"] = rest;
    }

    private static IEnumerable<string> CommonCodes(Operation rules, bool takesKey)
    {
        var needsKey = rules.Scope != ApiScope.None;
        var hasBody = rules.Body is not null;
        (string Code, bool Applies)[] codes =
        [
            (ErrorCodes.InvalidRequest, true), (ErrorCodes.BodyTooLarge, true), (ErrorCodes.Unauthorized, needsKey),
            (ErrorCodes.Forbidden, needsKey && rules.Scope != ApiScope.AnyKey),
            (ErrorCodes.TooManyWrongKeys, needsKey), (ErrorCodes.KeyReused, takesKey),
            (ErrorCodes.UnsupportedMediaType, hasBody), (ErrorCodes.BodyTooSlow, hasBody),
            (ErrorCodes.UnsupportedTransferCoding, hasBody), (ErrorCodes.Overloaded, needsKey),
            (ErrorCodes.OutcomeUnknown, rules.HasEffect), (ErrorCodes.Unavailable, true),
            (ErrorCodes.VNodeDamaged, needsKey), (ErrorCodes.InternalError, !rules.HasEffect),
        ];
        return codes.Where(code => code.Applies).Select(code => code.Code);
    }

    private static OpenApiResponse Response(
        string description, IEnumerable<string> codes, Operation rules, OperationFilterContext context)
    {
        var problem = new OpenApiMediaType
        {
            Schema = context.SchemaGenerator.GenerateSchema(typeof(ProblemResponse), context.SchemaRepository),
            Examples = codes.ToDictionary(code => code, IOpenApiExample (code) => code == ErrorCodes.InvalidRequest
                ? Example(UnknownField(rules))
                : SharedExample(code, context.Document)),
        };
        return new OpenApiResponse
        {
            Description = description,
            Content = new Dictionary<string, IOpenApiMediaType> { [MediaType.Problem] = problem },
        };
    }

    private static ErrorReply UnknownField(Operation rules)
    {
        if (rules.Body is null)
        {
            return QueryChecks.CheckNames("?colour=red", rules.Query)!;
        }

        rules.ReadBody("""{"colour":"red"}"""u8, MediaType.Json, out var refusal);
        return refusal!;
    }

    private static OpenApiExampleReference SharedExample(string code, OpenApiDocument document)
    {
        document.AddComponent<IOpenApiExample>(code, Example(ErrorOf(code)));
        return new OpenApiExampleReference(code, document);
    }

    private static OpenApiExample Example(ErrorReply error) => new()
    {
        Summary = $"{ErrorMessages.StatusOf(error.Code)} {NameOf(error.Code)}",
        Value = JsonSerializer.SerializeToNode(new ProblemResponse(error), ApiJson.Strict),
    };

    private static string NameOf(string code) => $"{code} {new ProblemResponse(Refusals.Of(code)).Title}";

    private static ErrorReply ErrorOf(string code) => code switch
    {
        ErrorCodes.JobExists =>
            OfJob(code, "delivered").With("created_at", 1_893_456_000_000).With("same_content", "true"),
        ErrorCodes.VersionMismatch or ErrorCodes.NotRedrivable => OfJob(code, "scheduled"),
        ErrorCodes.TooLate => OfJob(code, "claimed") with { Message = ErrorMessages.AttemptUnderWay },
        ErrorCodes.Finished or ErrorCodes.MetaDeleted => OfJob(code, "delivered"),
        ErrorCodes.RouteInUse => Refusals.Of(code).With("unfinished", 2).With("version", Version),
        ErrorCodes.RouteExists => Refusals.Of(code).With("version", Version),
        ErrorCodes.RouteNotFound => Refusals.Of(code).With("db", "shop").With("route", "none") with
        {
            Message = "There is no such route. Create the route 'none' in the database 'shop', or correct the name.",
        },
        ErrorCodes.PlanConflict => new(code, "The cluster was formed with 64 vnodes. This number never changes."),
        ErrorCodes.NodeNotFound => new(code, "The plan has no node of the name 'NAME'."),
        ErrorCodes.Forbidden => new KeyScope(ApiScope.Write, "demo").ToRefusal(),
        ErrorCodes.BodyTooLarge => Refusals.BodyTooLarge(Limits.BodyBytesMax),
        ErrorCodes.UnsupportedMediaType => Refusals.UnsupportedMediaType("Content-Type", MediaType.Json),
        _ => Refusals.Of(code),
    };

    private static ErrorReply OfJob(string code, string state) =>
        Refusals.Of(code).With("version", Version).With("state", state);
}
