using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using TimeMachine.AspNetCore;
using TimeMachine.Client;

namespace TimeMachine.Silo.Tests.Clients.Scenarios;

/// <summary>Makes the calls of the scenarios through the .NET client. It finds each method by its name.</summary>
internal sealed class DotNetApplication(WebApplication app) : IAsyncDisposable
{
    /// <summary>The client's own converters give arguments and results the form that they have in the table.</summary>
    private static readonly JsonSerializerOptions Json = new(((JsonSerializerContext)typeof(Job).Assembly
        .GetType("TimeMachine.Client.ClientJson")!.GetProperty("Default")!.GetValue(null)!).Options)
    {
        TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.SnakeCaseLower) },
    };

    private readonly TimeMachineClient _client = app.Services.GetRequiredService<TimeMachineClient>();
    private readonly CancellationTokenSource _stop = new();
    private Task _worker = Task.CompletedTask;

    public string HookUrl => app.Urls.Single();

    public static async Task<DotNetApplication> StartAsync(string url, string database, string secret)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRouting().AddTimeMachine(options =>
        {
            options.Urls.Add(url);
            options.WebhookSecrets.Add(secret);
            options.RetryFor = ScenarioRun.Patience;
            (options.Database, options.TryTimeout, options.ReportExceptions) = (database, ScenarioRun.Patience, true);
        }).AddJob<JsonNode>("things", "hook").AddHandler<JsonNode, Handler>();
        var app = builder.Build();
        app.MapTimeMachineWebhooks("/");
        await app.StartAsync();
        return new DotNetApplication(app);
    }

    public async Task<JsonNode> CallAsync(JsonNode step)
    {
        if (step["together"] is JsonArray calls)
        {
            return new JsonArray(await Task.WhenAll(calls.Select(one => CallAsync(one!))));
        }

        try
        {
            dynamic call = Begin((string)step["call"]!, [.. step["args"]?.AsArray() ?? []]);
            object? result = call is Task ? await call : await TakeAsync(call, (int?)step["take"] ?? int.MaxValue);
            return JsonSerializer.SerializeToNode(new { result }, Json)!;
        }
        catch (TimeMachineException failure)
        {
            return JsonSerializer.SerializeToNode(new { failure.Error }, Json)!;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _worker;
        _stop.Dispose();
        await app.DisposeAsync();
    }

    private object Begin(string call, JsonNode?[] args)
    {
        var (jobs, schedules) = (_client.Jobs("things"), _client.Schedules("things"));
        return call.Split('.') switch
        {
            ["work"] => Task.FromResult(StartWorker((string)args[0]!)),

            // IJobScheduler has the words of the table, and calls these three methods.
            ["jobs", "schedule"] => Invoke(jobs, "create", args),
            ["jobs", "schedule_many"] => Invoke(jobs, "create_many", args),
            ["jobs", "replace"] => Invoke(jobs, "put", args),
            ["jobs", "move"] => jobs.MoveAsync((string)args[0]!, args[1]!["delay_ms"].Deserialize<TimeSpan>(Json)),
            ["jobs", var method] => Invoke(jobs, method, args),
            ["schedules", "put"] => Invoke(schedules, "put", [WithId(args[1]!, (string)args[0]!)]),
            ["schedules", var method] => Invoke(schedules, method, args),
            ["routes", var method] => Invoke(_client.Routes(), method, args),
            ["operations", var method] => Invoke(_client.Operations(), method, args),
            _ => Invoke(_client, call, args),
        };
    }

    private string StartWorker(string route)
    {
        _worker = _client.Worker(route)
            .RunAsync((job, _) => HandleOrderAsync(JsonNode.Parse(job.Meta)!, job.NominalTime), _stop.Token);
        return route;
    }

    private static object Invoke(object subject, string name, JsonNode?[] args)
    {
        var wanted = name.Replace("_", "") + "Async";
        var method = subject.GetType().GetMethods(BindingFlags.Public | BindingFlags.Instance)
            .Where(overload => overload.Name.Equals(wanted, StringComparison.OrdinalIgnoreCase))
            .MinBy(static overload => overload.GetParameters().Length)!;
        var values = method.GetParameters().Select((parameter, index) =>
            index < args.Length ? args[index].Deserialize(parameter.ParameterType, Json) : Type.Missing);
        return method.Invoke(subject, [.. values])!;
    }

    private static JsonNode WithId(JsonNode schedule, string id)
    {
        schedule["id"] = id;
        return schedule;
    }

    private static async Task<object> TakeAsync<T>(IAsyncEnumerable<T> items, int count) =>
        await items.Take(count).ToListAsync();

    private static Task<JobOutcome> HandleOrderAsync(JsonNode meta, DateTimeOffset? nominalTime) => meta["fail"] is null
        ? Task.FromResult(JobOutcome.Done)
        : throw new InvalidOperationException(
            $"order {meta["order"]} of {nominalTime?.ToUnixTimeMilliseconds()} has no address");

    private sealed class Handler : JobHandler<JsonNode>
    {
        public override Task<JobOutcome> HandleAsync(JsonNode job, AttemptContext context, CancellationToken token) =>
            HandleOrderAsync(job, context.NominalTime);
    }
}
