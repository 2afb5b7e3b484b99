using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.Swagger;
using Swashbuckle.AspNetCore.SwaggerGen;
using TimeMachine.Api.Endpoints;
using TimeMachine.Api.Endpoints.Routes;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Documents;

/// <content>Configures Swashbuckle, which generates the OpenAPI document from endpoints, types and XML comments.
/// </content>
internal static partial class SwaggerSetup
{
    private const string About = """
        Time Machine DB stores jobs, and hands each to its route at its trigger time. On a pull route, one of your
        *workers* fetches the job and runs it. Any other route sends it to your address as a *webhook*.

        A job's data is its `meta`. A job that is running has the state `claimed`, and one that has succeeded is
        `delivered`.

        **Try it out.** *Authorize* takes an API key, the content of its file, or an access token of your company's
        sign-in. Send the examples from top to bottom, beginning with the route. They create routes, jobs, schedules and
        limits called `swagger`, mostly in the database `demo`, and change nothing else.

        - Names in paths are percent-encoded once: `a/b` is `a%2Fb`.
        - Times are milliseconds since 1970.
        - Each error has a stable `code`, and `type` is the address of its page on this node.
        - If no response arrives, repeat the request with the same `Idempotency-Key`: the change is made at most once.
        """;

    public static partial void AddDocument(this IServiceCollection services)
    {
        services.AddEndpointsApiExplorer();
        services.TryAddSingleton<ISerializerDataContractResolver>(
            _ => new JsonSerializerDataContractResolver(ApiJson.Strict));
        services.TryAddSingleton(CreateCache);
        services.AddSwaggerGen(Configure);
    }

    private static partial IEndpointConventionBuilder MapJson(IEndpointRouteBuilder endpoints) =>
        endpoints.MapSwagger("/swagger/{documentName}/swagger.json");

    private static void Configure(SwaggerGenOptions swagger)
    {
        swagger.SwaggerDoc(Name, new OpenApiInfo { Title = Title, Version = Name, Description = About });
        swagger.AddServer(new OpenApiServer { Url = "/" });
        swagger.AddSecurityDefinition(OperationFilter.SecurityScheme, new OpenApiSecurityScheme
        {
            Type = SecuritySchemeType.Http,
            Scheme = "bearer",
            Description = "An API key, an access token, or the content of a key file such as `data/key`.",
        });
        swagger.DocInclusionPredicate((_, api) =>
            api.HttpMethod != HttpMethods.Head && api.ActionDescriptor.EndpointMetadata.OfType<Operation>().Any());

        // The order of mapping is kept within each tag: in this order, the examples succeed.
        swagger.OrderActionsBy(_ => "");
        swagger.CustomSchemaIds(type =>
            type == typeof(JobStatus) ? "JobState" : type.Name.Replace("Request", "").Replace("Response", ""));
        swagger.MapType<RawJson>(() => new OpenApiSchema());
        swagger.MapType<Pem>(() => new OpenApiSchema { Type = JsonSchemaType.String, MaxLength = Limits.PemCharsMax });
        swagger.UseAllOfToExtendReferenceSchemas();

        // An installation without the XML file still has a document, but without descriptions.
        var comments = Path.ChangeExtension(typeof(SwaggerSetup).Assembly.Location, ".xml");
        if (File.Exists(comments))
        {
            swagger.IncludeXmlComments(comments);
        }

        swagger.AddSchemaFilterInstance(Hook.Of<ISchemaFilter>(SchemaFilter.Apply));
        swagger.AddOperationFilterInstance(Hook.Of<IOperationFilter>(OperationFilter.Apply));
        swagger.AddDocumentFilterInstance(Hook.Of<IDocumentFilter>(DescribeTags));
    }

    /// <summary>Generating the document is expensive, and requests for it need no key.</summary>
    private static IAsyncSwaggerProvider CreateCache(IServiceProvider services)
    {
        var generator = services.GetRequiredService<SwaggerGenerator>();
        var document = new Lazy<OpenApiDocument>(() => generator.GetSwagger(Name));
        return Hook.Of<IAsyncSwaggerProvider>((string name, string? host, string? basePath) =>
            name == Name ? Task.FromResult(document.Value) : generator.GetSwaggerAsync(name, host, basePath));
    }

    private static void DescribeTags(OpenApiDocument document, DocumentFilterContext _) =>
        document.Tags = new HashSet<OpenApiTag>
        {
            new() { Name = "Routes", Description = "Define where jobs are sent." },
            new() { Name = "Jobs", Description = "Create, read, change and cancel jobs." },
            new() { Name = "Search", Description = "Find and count the jobs of a database." },
            new() { Name = "Bulk operations", Description = "Change all jobs that match a filter." },
            new() { Name = "Schedules", Description = "Create jobs again and again." },
            new() { Name = "Applications", Description = "Let routes and schedules follow an application's code." },
            new() { Name = "Workers", Description = "Fetch the jobs of a pull route, and report how they have ended." },
            new() { Name = "Activity", Description = "See what happens in a database." },
            new() { Name = "Databases", Description = "Limit what each database may use." },
            new() { Name = "Keys", Description = "Create and revoke API keys." },
            new() { Name = "Cluster", Description = "Show and change the cluster." },
            new() { Name = "Health", Description = "For probes. These operations need no key." },
        };
}
