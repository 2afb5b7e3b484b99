using System;
using System.Net.Http;
using System.Threading.Tasks;
using MyNamespace;

/// <summary>Uses the client that NSwag generates with its default options.</summary>
public static class Shop
{
    /// <summary>Creates a route and two jobs, reads one and cancels it.</summary>
    /// <returns>What the server answered, in a line.</returns>
    public static async Task<string> RunAsync(string url, string webhook)
    {
        using var http = new HttpClient();
        var client = new Client(http) { BaseUrl = url };
        var route = new RouteSpec { Webhook_url = new Uri(webhook) };
        await client.PutRouteAsync("csharp", "hook", null, null, null, route);
        var later = new JobSpec
        {
            Id = "later",
            Route = "hook",
            Trigger_time = new DateTimeOffset(2100, 1, 1, 0, 0, 0, TimeSpan.Zero),
            Meta = new { order = 42 },
        };
        var soon = new JobSpec { Route = "hook", Delay_ms = 60_000, Meta = "any JSON" };

        var created = await client.CreateJobAsync("csharp", "orders", null, null, later);
        var other = await client.CreateJobAsync("csharp", "orders", null, "a key", soon);
        var job = await client.GetJobAsync("csharp", "orders", created.Id);
        var deleted = await client.DeleteJobAsync("csharp", "orders", job.Id, null, null, null);
        try
        {
            await client.DeleteJobAsync("csharp", "orders", job.Id, null, null, null);
            return "The second delete succeeded.";
        }
        catch (ApiException<Problem> error)
        {
            return $"{job.State} {job.Trigger_time} {job.Last_status} {other.Created} {deleted.Outcome} "
                + $"{error.StatusCode} {error.Result.Code} {error.Result.Details.AdditionalProperties["state"]}";
        }
    }
}
