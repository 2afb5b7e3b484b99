using System.Globalization;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.SwaggerGen;
using TimeMachine.Api.Access;
using TimeMachine.Api.Endpoints;
using TimeMachine.Api.Endpoints.Bulk;
using TimeMachine.Api.Endpoints.Workers;
using TimeMachine.Api.Http;

namespace TimeMachine.Api.Documents;

/// <summary>Documents the parts of an operation that <see cref="OperationPipeline"/> implements: key, headers, body and
/// errors.</summary>
/// <remarks>People send the forms of Swagger UI unchanged. So only required parameters have examples, and they name
/// things called "swagger" that a form further up has created.</remarks>
internal static class OperationFilter
{
    public const string SecurityScheme = "key";

    public static void Apply(OpenApiOperation operation, OperationFilterContext context)
    {
        var metadata = context.ApiDescription.ActionDescriptor.EndpointMetadata;
        var rules = metadata.OfType<Operation>().Single();
        var tag = metadata.OfType<ITagsMetadata>().Last().Tags[0];
        var takesKey = rules.IsChange && tag is not ("Cluster" or "Keys" or "Applications")
            && rules.Id is not ("putLane" or "deleteLane");
        operation.Description = SchemaFilter.Unwrap(operation.Description);
        operation.Parameters ??= [];
        foreach (var parameter in operation.Parameters.Cast<OpenApiParameter>())
        {
            Describe(parameter, rules, tag);
        }

        operation.Parameters = [.. operation.Parameters, .. HeadersOf(rules, takesKey)];
        if (metadata.OfType<ReceiptsHeaderAttribute>().SingleOrDefault() is { } receipts)
        {
            operation.Parameters.Add(Header(ReceiptsHeaderAttribute.Name, receipts.Description));
            operation.Parameters.Add(Header(WorkerHeaders.Version, WorkerHeaders.VersionDescription));
        }

        if (rules.Id == "watchRoutes")
        {
            operation.Parameters.Add(Header(WorkerHeaders.Busy, WorkerHeaders.BusyDescription));
            operation.Parameters.Add(Header(WorkerHeaders.Version, WorkerHeaders.VersionDescription));
        }

        if (rules.Id == "startOperation")
        {
            operation.Parameters.Add(Header(BulkEndpoints.DirectHeader, BulkEndpoints.DirectDescription));
        }

        operation.RequestBody = rules.Body is null ? null : BodyOf(rules, rules.Body, context);
        operation.Security = rules.Scope == ApiScope.None
            ? null
            : [new() { [new OpenApiSecuritySchemeReference(SecurityScheme, context.Document)] = [] }];
        if (metadata.OfType<WithoutReadAttribute>().SingleOrDefault() is { } shown)
        {
            var json = (OpenApiMediaType)operation.Responses!["200"].Content![MediaType.Json];
            json.Schema = ReducedOf((OpenApiSchemaReference)json.Schema!, shown, context.SchemaRepository);
        }

        DescribeSuccesses(operation.Responses!, metadata.OfType<IProducesResponseTypeMetadata>().Last().Type!);
        ErrorResponses.Add(operation.Responses!, rules, takesKey, context);
    }

    private static void Describe(OpenApiParameter parameter, Operation rules, string tag)
    {
        var schema = (OpenApiSchema)parameter.Schema!;
        if (rules.Query.FirstOrDefault(known => known.Name == parameter.Name) is { } query)
        {
            schema.Description = query.Find<DescriptionAttribute>()?.Description;
            schema.Enum = SchemaFilter.WordsOf(query.Find<AllowedValuesAttribute>());
            parameter.Example = (rules.Id, parameter.Name) switch
            {
                ("countDueJobs", "due_from") => "2030-01-01T00:00:00Z",
                ("countDueJobs", "due_to") => "2030-01-02T00:00:00Z",
                ("countDueJobs", "step_ms") => 3_600_000,
                _ => (JsonNode?)null,
            };
            parameter.Required = parameter.Example is not null;
        }
        else
        {
            // No example may depend on an object that an earlier example has deleted.
            var id = rules.Id is "putRoute" or "deleteRoute" or "deleteSchedule" ? "swagger-2" : "swagger-1";
            (schema.Description, var example) = (parameter.Name, tag) switch
            {
                ("db", _) => ("The database.", rules.IsOfCluster ? "swagger" : "demo"),
                ("collection", _) => ("The collection.", "orders"),
                ("key", _) => ("The lane: the text between the braces of its jobs' ids.", "swagger"),
                ("id", "Jobs") when rules.Id == "giveUpJob" => ("The job. It must have failed.", "swagger-failed"),
                ("id", "Jobs") when rules.Method == HttpMethods.Post =>
                    ("The job. The example of a batch creates this one.", "swagger-2"),
                ("id", "Jobs") => ("The job.", id),
                ("id", "Schedules") => ("The schedule. Its id has no braces, and at most 200 code points.", id),
                ("id", "Applications") => ("The application. Its name has no braces, and at most 200 code points.", id),
                ("id", "Routes") when rules.Id == "testRoute" =>
                    ("The route. It must have a `webhook_url`.", "swagger-webhook"),
                ("id", "Routes") => ("The route.", id),
                ("id", "Workers") => ("The route. It must have the type `pull`.", id),
                ("id", "Bulk operations") => ("The id of the operation.", "5f0c1c1e8f6a4b7f9d3e2a1b0c9d8e7f"),
                ("id", "Cluster") => ("The node. Replace `NAME` by its name.", "NAME"),
                ("id", "Keys") => ("The id of the key.", "settings:first"),
                _ => throw new InvalidOperationException($"The path parameter {parameter.Name} has no description."),
            };
            parameter.Example = example;
            if (tag != "Keys" && (parameter.Name, tag) is not ("id", "Schedules" or "Applications"))
            {
                SchemaFilter.DescribeName(schema);
            }
        }

        (parameter.Description, schema.Description) = (schema.Description, null);
    }

    /// <summary>Copies a schema, and requires only the fields that every key gets. Reads keep the original.</summary>
    private static OpenApiSchemaReference ReducedOf(
        OpenApiSchemaReference reference, WithoutReadAttribute shown, SchemaRepository schemas)
    {
        var whole = schemas.Schemas[reference.Reference.Id!];
        var names = string.Join(", ", shown.Fields.Select(static name => $"`{name}`"));
        schemas.Schemas[shown.Schema] = new OpenApiSchema
        {
            Type = JsonSchemaType.Object,
            Description = $"{whole.Description} A key without the scope `read` gets only {names}.",
            Properties = whole.Properties,
            Required = whole.Required!.Intersect(shown.Fields).ToHashSet(),
        };
        return new OpenApiSchemaReference(shown.Schema);
    }

    private static List<OpenApiParameter> HeadersOf(Operation rules, bool takesKey)
    {
        var headers = new List<OpenApiParameter>();
        if (rules.TakesVersion)
        {
            headers.Add(Header(
                "If-Match", "The version that the change requires: the `ETag` in quotes, a list, or `*` for any."));
            headers.Add(Header("If-None-Match", "`*`: the change is made only if nothing of this name exists."));
        }

        if (takesKey)
        {
            headers.Add(Header(
                "Idempotency-Key",
                "Send the same key with each repeat of a request: the change is then made at most once. A key is "
                + "remembered for at least a minute.",
                Limits.IdempotencyKeyCharsMax));
        }

        return headers;
    }

    private static OpenApiParameter Header(string name, string description, int? charsMax = null) => new()
    {
        In = ParameterLocation.Header,
        Name = name,
        Description = description,
        Schema = new OpenApiSchema
        {
            Type = JsonSchemaType.String,
            MinLength = charsMax is null ? null : 1,
            MaxLength = charsMax,
        },
    };

    private static OpenApiRequestBody BodyOf(Operation rules, BodyAttribute body, OperationFilterContext context)
    {
        var schema = context.SchemaGenerator.GenerateSchema(
            body.DocumentedAs ?? rules.BodyType, context.SchemaRepository);
        var json = new OpenApiMediaType { Schema = schema, Example = JsonNode.Parse(body.Example) };
        var content = new Dictionary<string, IOpenApiMediaType> { [MediaType.Json] = json };
        if (rules.IsGathering || rules.IsScheduleGathering)
        {
            var name = rules.IsGathering ? "Gathering" : "ScheduleGathering";
            json.Schema = context.SchemaRepository.AddDefinition(name, new OpenApiSchema
            {
                Type = JsonSchemaType.Array,
                Description = "The calls.",
                Items = schema,
                MinItems = 1,
                MaxItems = Limits.GatheredCallsMax,
            });
        }
        else if (rules.IsBatch)
        {
            json.Schema = context.SchemaRepository.AddDefinition("JobBatch", new OpenApiSchema
            {
                Type = JsonSchemaType.Array,
                Description = "The jobs to create.",
                Items = schema,
                MaxItems = Limits.BatchJobsMax,
            });
            content[MediaType.Lines] = new OpenApiMediaType
            {
                Schema = Text("One job per line, each with the fields of JobSpec."),
                Example = """
                    {"delay_ms":5000,"route":"swagger-1","meta":{"order":46}}
                    {"delay_ms":6000,"route":"swagger-1","meta":{"order":47}}

                    """,
            };
        }

        var limit = string.Create(CultureInfo.InvariantCulture, $"At most {body.BytesMax / 1_024} KiB.");
        return new OpenApiRequestBody { Required = !body.IsOptional, Description = limit, Content = content };
    }

    /// <summary>A handler lists its statuses in response tags. Without any, its only status is 200.</summary>
    private static void DescribeSuccesses(OpenApiResponses responses, Type body)
    {
        var ok = (OpenApiResponse)responses["200"];
        if (ok.Description == "OK" && responses.Count > 1)
        {
            responses.Remove("200");
        }

        if (ok.Description == "OK")
        {
            ok.Description = "Done.";
        }

        if (ok.Content!.ContainsKey(MediaType.Events))
        {
            ok.Content[MediaType.Events] = new OpenApiMediaType { Schema = Text("Server-sent events.") };
        }

        var version = new OpenApiHeader { Schema = Text("The version, in quotes.", ["\"65536\""]) };
        foreach (var response in responses.Values.Cast<OpenApiResponse>())
        {
            response.Description = SchemaFilter.Unwrap(response.Description);
            response.Content = ok.Content;
            response.Headers = body.IsAssignableTo(typeof(IVersioned))
                ? new Dictionary<string, IOpenApiHeader> { ["ETag"] = version }
                : null;
        }
    }

    private static OpenApiSchema Text(string description, IList<JsonNode>? examples = null) =>
        new() { Type = JsonSchemaType.String, Description = description, Examples = examples };
}
